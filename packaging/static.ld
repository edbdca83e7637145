/* SPDX-License-Identifier: Apache-2.0 */
/* static.ld: drops the tables for unwinding, a tenth of the program. Only the runtimes and C++ need theirs. */
SECTIONS {
	/DISCARD/ : { EXCLUDE_FILE(*crt*.o *libc.a: *libstdc++.a: *libgcc_eh.a: *libsnappy.a:) *(.eh_frame) }
} INSERT AFTER .text;
