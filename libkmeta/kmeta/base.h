/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/base.h: status values, findings, bytes and buffers, which all other headers use.
 *
 * A call that can fail returns an enum kmeta_status and takes a struct kmeta_finding as its last
 * parameter. The status says whether to go on; the finding says what is wrong, in which file, at
 * which byte and which offset. Calls append text to buffers that grow, and return bytes of a record
 * as a pointer into it and a size. One step of a program that reads a log:
 *
 *	static int read_one(struct kmeta_source *source)
 *	{
 *		struct kmeta_batch batch;
 *		struct kmeta_finding why;
 *
 *		switch (kmeta_source_next(source, &batch, &why)) {
 *		case KMETA_OK:
 *			return 1;
 *		case KMETA_END:
 *			return 0;
 *		case KMETA_DAMAGED:
 *			fprintf(stderr, "%s: byte %lld: %s\n", why.file, (long long)why.position,
 *				why.message);
 *			return 1;
 *		case KMETA_FAILED:
 *			fprintf(stderr, "%s: %s\n", kmeta_code_name(why.code), why.message);
 *		}
 *		return -1;
 *	}
 */
#ifndef KMETA_BASE_H
#define KMETA_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <kmeta/codes.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * KMETA_API marks a function that the shared library exports. KMETA_CHECKED also makes the compiler
 * warn if the caller ignores the result. KMETA_PRINTF lets it check the arguments of a format.
 * Compilers without these attributes see plain declarations.
 */
#if defined(__GNUC__)
#define KMETA_API                 __attribute__((visibility("default")))
#define KMETA_CHECKED             __attribute__((visibility("default"), warn_unused_result))
#define KMETA_PRINTF(text, first) __attribute__((format(printf, text, first)))
#else
#define KMETA_API
#define KMETA_CHECKED
#define KMETA_PRINTF(text, first)
#endif

/* The release of these headers, for #if. */
#define KMETA_VERSION_MAJOR 3
#define KMETA_VERSION_MINOR 0
#define KMETA_VERSION_PATCH 0
#define KMETA_VERSION_NUMBER \
	(KMETA_VERSION_MAJOR * 10000 + KMETA_VERSION_MINOR * 100 + KMETA_VERSION_PATCH)

/*
 * Returns the release of the library that the program runs with, as "3.0.0". The string is constant
 * and never freed. Compare it with the release that the program was built for, which pkg-config
 * prints; libkmeta(3) says which releases are compatible. Any thread may call it.
 */
KMETA_API const char *kmeta_version(void);

/* ---- How a call ends ---- */

/* The result of a call. Only these four exist, so a switch over them is complete. */
enum kmeta_status {
	/*
	 * There is a result in the output parameters. The finding is untouched, so do not read it.
	 */
	KMETA_OK,

	/* There is no further result: the end of a log, a batch, a walk. Not an error. */
	KMETA_END,

	/*
	 * The input is wrong here, and the finding says where and why. The object is still usable:
	 * the next call goes on after the damage, with the first batch or record that is sound.
	 */
	KMETA_DAMAGED,

	/*
	 * The call cannot go on: the file cannot be read, memory ran out, or an argument is wrong.
	 * The finding says why. Free or close the object.
	 */
	KMETA_FAILED
};

/*
 * How bad a finding is, in rising order, so that severities can be compared with < and >. The
 * severity belongs to the code and not to the place: kmeta_code_severity() gives it.
 *
 * - KMETA_NOTE: worth knowing, but no fault, such as a check that was not made.
 * - KMETA_WARNING: no data is lost, but something is unusual, or stops only some servers.
 * - KMETA_ERROR: data is wrong or missing, or Kafka would stop here.
 */
enum kmeta_severity { KMETA_NOTE, KMETA_WARNING, KMETA_ERROR };

/*
 * A fault and where it is. The function that discovers the fault fills in what it knows; unknown
 * numbers are -1. A finding owns nothing and needs no release, but "file" is borrowed: it is valid
 * as long as the object that reported it, unless the function says otherwise. Copy the struct, and
 * the name if you need it longer.
 */
struct kmeta_finding {
	/* What is wrong. kmeta_code_name() and kmeta_code_severity() give its name and severity. */
	enum kmeta_code code;

	/*
	 * The file as the caller or the directory names it; "-" is standard input. NULL: the
	 * finding is not about a file, or the message names the file. Borrowed, and not freed by
	 * the caller.
	 */
	const char *file;

	/*
	 * The first byte at fault in the decompressed file, from 0 on; -1: unknown. In a compressed
	 * batch, its start, since the records have no place of their own in the file.
	 */
	int64_t position;

	/* Bytes at fault from "position" on, -1: unknown. */
	int64_t size;

	/* The offset of the record or batch at fault, -1: unknown. */
	int64_t offset;

	/* The errno of a failed system call, as strerror() takes it. 0: none failed. */
	int system_error;

	/*
	 * What is wrong in one line of text, without file name, position and newline.
	 * NUL-terminated English. Do not parse it: the wording may change.
	 */
	char message[480];
};

/*
 * Returns the name of a code, as "crc-mismatch". The name is the same in all releases, in all
 * output formats and in the manual. The string is constant. Returns "sound" for KMETA_SOUND and for
 * a number that is no code.
 */
KMETA_API const char *kmeta_code_name(enum kmeta_code code);

/*
 * Returns what a code means, as one clause: "stored and computed CRC-32C differ". The string is
 * constant; its wording may change. Empty for KMETA_SOUND and for a number that is no code.
 */
KMETA_API const char *kmeta_code_meaning(enum kmeta_code code);

/*
 * Returns how bad a code is. The severity of a code does not depend on where it is found.
 * KMETA_NOTE for a number that is no code.
 */
KMETA_API enum kmeta_severity kmeta_code_severity(enum kmeta_code code);

/* Returns "note", "warning" or "error". The string is constant. */
KMETA_API const char *kmeta_severity_name(enum kmeta_severity severity);

/* ---- Functions that the caller passes in ---- */

/*
 * A function of the caller that gets each finding of a longer call, in the order of the input. The
 * finding and the name of its file are valid until the function returns. "context" is the pointer
 * that the caller passed with the function. It runs in the thread of the caller, and must not use
 * the object that reports to it.
 *
 * Return true to go on. Return false to stop: the call then fails with this finding. Only
 * kmeta_verify() and kmeta_stat() go on.
 *
 * A call that reads a log without such a function fails at the first damage or missing record. It
 * skips intact records of an unknown type or version, and those that Kafka would reject. Only
 * kmeta_verify() and a merge, which exist for damaged logs, go on.
 */
typedef bool kmeta_report(void *context, const struct kmeta_finding *finding);

/*
 * A function of the caller that longer calls run many times a second, so that it can show progress
 * or stop the call. "done" is the number of bytes read so far and "total" that of all input, -1 if
 * it is unknown, as kmeta_source_progress() counts them. Both may start again from 0 when the call
 * goes on to other files. "context" is the pointer that the caller passed with the function.
 *
 * Return true to go on. Return false to stop: the call then fails with KMETA_STOPPED.
 */
typedef bool kmeta_progress(void *context, int64_t done, int64_t total);

/* ---- Bytes and buffers ---- */

/*
 * Borrowed bytes, such as a string inside a batch. They are not NUL-terminated and may hold any
 * byte. "data" NULL means null in Kafka's sense, which is not the same as empty; "size" is 0 then.
 * Each function says how long its bytes stay valid.
 */
struct kmeta_bytes {
	/* The first byte. NULL: null. */
	const uint8_t *data;

	/* How many bytes there are. */
	size_t size;
};

/*
 * Compares two byte strings as memcmp() does, by unsigned bytes. If one is the beginning of the
 * other, the shorter one comes first; null equals empty. Returns a number below, equal to or above
 * 0, as qsort() wants it.
 */
KMETA_API int kmeta_bytes_compare(struct kmeta_bytes a, struct kmeta_bytes b);

/*
 * A growing text to which all printing functions append. Set it to { 0 } and release it at the end:
 *
 *	struct kmeta_buffer out = { 0 };
 *
 *	kmeta_json(&out, &line, 0);
 *	fwrite(out.at, 1, out.size, stdout);
 *	out.size = 0;
 *	...
 *	kmeta_buffer_release(&out);
 *
 * The text is "size" bytes at "at" and is not NUL-terminated. Set "size" to 0 to use the memory
 * again. When memory runs out, "failed" becomes true and later calls append nothing, so a program
 * can check it once, after all printing.
 */
struct kmeta_buffer {
	/* The text, allocated by the library. NULL until something was appended. */
	char *at;

	/*
	 * How many bytes the text has, and how many there is room for. Lower "size" to cut the
	 * text.
	 */
	size_t size, capacity;

	/* Memory ran out, and text is missing. The text before that is still there. */
	bool failed;
};

/*
 * Frees the memory of a buffer and sets it to { 0 }, so that it may be used again. The struct
 * itself stays the caller's. A buffer that is { 0 } is fine.
 */
KMETA_API void kmeta_buffer_release(struct kmeta_buffer *buffer);

/* The text of a buffer. It is valid until the buffer is appended to or released. */
KMETA_API struct kmeta_bytes kmeta_buffer_bytes(const struct kmeta_buffer *buffer);

/*
 * Appends "size" bytes, which are copied and may hold any byte. "data" may be NULL if "size" is 0,
 * but must not point into the buffer itself. Sets "failed" if memory runs out.
 */
KMETA_API void kmeta_buffer_add(struct kmeta_buffer *buffer, const void *data, size_t size);

/*
 * Appends text that is formatted as printf() does it, in the locale of the program and without the
 * final NUL. Compilers check the arguments against the format. Sets "failed" if memory runs out;
 * appends nothing if the format is invalid.
 */
KMETA_API void kmeta_buffer_format(struct kmeta_buffer *buffer, const char *format, ...)
	KMETA_PRINTF(2, 3);

#ifdef __cplusplus
}
#endif

/* Programs may rely on this header to declare these too. */
#include <kmeta/base_extra.h>

#endif
