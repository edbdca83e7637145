/* SPDX-License-Identifier: Apache-2.0 */
/* static.ld: drops what the static program never uses. */

/* C++ would bring its demangler to name an exception, but snappy throws none except for lack of memory. */
_ZN9__gnu_cxx27__verbose_terminate_handlerEv = abort;

/* The tables for unwinding are a tenth of the program. Only the runtimes and C++ need theirs. */
SECTIONS {
	/DISCARD/ : { EXCLUDE_FILE(*crt*.o *libc.a: *libstdc++.a: *libgcc_eh.a: *libsnappy.a:) *(.eh_frame) }
} INSERT AFTER .text;
