/* SPDX-License-Identifier: Apache-2.0 */
/* finding.h: fills in a kmeta_finding. */
#ifndef KMETA_BASE_FINDING_H
#define KMETA_BASE_FINDING_H

#include <stdarg.h>

#include "kmeta/base.h"

/*
 * Fills "why"; file, position and offset stay unknown until the caller sets them. Returns FAILED if
 * finding_is_fatal(), otherwise DAMAGED.
 */
__attribute__((format(printf, 3, 4))) enum kmeta_status finding_set(struct kmeta_finding *why,
                                                                    enum kmeta_code code,
                                                                    const char *format, ...);

/* The same for a caller that has the arguments of the message. */
__attribute__((format(printf, 3, 0))) void finding_fill(struct kmeta_finding *why,
                                                        enum kmeta_code code, const char *format,
                                                        va_list arguments);

/* Does the same for a file, which may be NULL, and always returns FAILED. */
__attribute__((format(printf, 4, 5))) enum kmeta_status finding_refuse(struct kmeta_finding *why,
                                                                       enum kmeta_code code,
                                                                       const char *file,
                                                                       const char *format, ...);

/* Appends to the message, as far as it has room. */
__attribute__((format(printf, 2, 3))) void finding_append(struct kmeta_finding *why,
                                                          const char *format, ...);

/* Says where a finding is. */
void finding_locate(struct kmeta_finding *why, const char *file, int64_t position, int64_t offset);

/* True for codes after which the call cannot go on, so that the rest of the input was not read. */
bool finding_is_fatal(enum kmeta_code code);

/* True if memory ran out, or after a read error such as EIO or EMFILE. That says nothing about the input. */
bool finding_is_of_system(const struct kmeta_finding *why);

/* True for faults of a segment at which Kafka truncates the log when it starts (LogLoader). */
bool finding_cuts_log(enum kmeta_code code);

/* True for errors within the bytes of one file, which no other file or its lack can explain. */
bool finding_is_corruption(enum kmeta_code code);

/* Fills in CANNOT_READ with the text of the errno, or OUT_OF_MEMORY for ENOMEM. */
enum kmeta_status finding_system(struct kmeta_finding *why, const char *file, int error,
                                 const char *doing);

/* Fills in "cannot read NAME: ERROR", if is_unread() is true of the errno. Returns that. */
bool finding_read_error(struct kmeta_finding *why, const char *name, int error);

enum kmeta_status finding_memory(struct kmeta_finding *why);

/* Fills in STOPPED and returns FAILED: the caller asked to stop. */
enum kmeta_status finding_stopped(struct kmeta_finding *why);

/*
 * Removes the borrowed name of the file from a finding, so that it can outlive the file's object.
 * If the file is not "path", the message names it instead.
 */
void finding_detach(struct kmeta_finding *why, const char *path);

#endif
