/* SPDX-License-Identifier: Apache-2.0 */
/* providers.c: replaces ${PROVIDER:PATH:KEY} in a value, like Kafka's ConfigTransformer. */
#include "live/net/providers.h"

#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/base/chars.h"
#include "core/base/finding.h"
#include "core/base/property.h"
#include "core/base/typed.h"

/* Each reference reads the properties again. */
enum { MOST_REFERENCES = 100 };

#define KAFKA_PROVIDER(kind) "org.apache.kafka.common.config.provider." kind "ConfigProvider"

struct reference {
	struct kmeta_bytes all;
	const char *provider, *path, *key;
};

/* NULL: out of memory. */
static char *decoded_copy(struct kmeta_bytes raw, enum property_encoding encoding)
{
	char *text = malloc(2 * raw.size + 1);

	if (text)
		property_decode(raw, encoding, text, 2 * raw.size + 1);
	return text;
}

/* Returns config.providers.PROVIDER.SUFFIX, or without a suffix config.providers. Empty: not set. */
static struct kmeta_bytes provider_setting(const struct reference *r, const char *suffix,
                                           char room[PATH_MAX])
{
	struct kmeta_bytes raw = { 0 };

	if (suffix)
		snprintf(room, PATH_MAX, "config.providers.%.200s.%s", r->provider, suffix);
	property_find(r->all, PROPERTY_LATIN1, bytes_of(suffix ? room : "config.providers"), &raw);
	property_decode(raw, PROPERTY_LATIN1, room, PATH_MAX);
	return chars_trim(bytes_of(room));
}

/* ---- Kafka's three providers ---- */

static bool is_allowed_variable(const struct reference *r)
{
	char pattern[PATH_MAX];
	regex_t allowed;
	regmatch_t match;
	bool matches;

	if (!provider_setting(r, "param.allowlist.pattern", pattern).size)
		return true;
	if (regcomp(&allowed, pattern, REG_EXTENDED) != 0)
		return false;
	matches = regexec(&allowed, r->key, 1, &match, 0) == 0 && !match.rm_so &&
	          !r->key[match.rm_eo];
	regfree(&allowed);
	return matches;
}

static enum kmeta_status provide_variable(struct kmeta_buffer *out, const struct reference *r,
                                          struct kmeta_finding *why)
{
	const char *value = getenv(r->key);

	if (*r->path)
		return finding_set(why, KMETA_BAD_ARGUMENT, "provider %s does not accept a path",
		                   r->provider);
	if (!is_allowed_variable(r))
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"allowlist.pattern (evaluated as a POSIX regex) does not allow %s", r->key);
	if (!value)
		return finding_set(why, KMETA_BAD_ARGUMENT, "environment variable %s is not set",
		                   r->key);
	secret_add(out, value, strlen(value));
	return KMETA_OK;
}

static bool is_allowed_path(const struct reference *r)
{
	char room[PATH_MAX];
	struct kmeta_bytes list = provider_setting(r, "param.allowed.paths", room), item;

	if (!list.size)
		return true;
	for (const char *up = r->path; (up = strstr(up, "/..")); up++)
		if (!up[3] || up[3] == '/')
			return false;
	while (typed_item(&list, &item)) {
		item.size -= item.data[item.size - 1] == '/';
		if (!strncmp(r->path, (const char *)item.data, item.size) &&
		    (!r->path[item.size] || r->path[item.size] == '/'))
			return true;
	}
	return false;
}

static enum kmeta_status read_provided(const struct reference *r, const char *path, char **text,
                                       size_t *size, struct kmeta_finding *why)
{
	struct kmeta_finding cause;

	if (!is_allowed_path(r))
		return finding_set(why, KMETA_BAD_ARGUMENT, "%s is not under allowed.paths", path);
	if (secret_read(path, text, size, &cause) != KMETA_OK)
		return finding_set(why, KMETA_BAD_ARGUMENT, "%s: %s", path, cause.message);
	return KMETA_OK;
}

static enum kmeta_status provide_property(struct kmeta_buffer *out, const struct reference *r,
                                          struct kmeta_finding *why)
{
	char *text = NULL, *value = NULL;
	size_t size = 0;
	struct kmeta_bytes raw;
	enum kmeta_status status = read_provided(r, r->path, &text, &size, why);

	if (status != KMETA_OK)
		return status;
	if (property_find(bytes_at(text, size), PROPERTY_UTF8, bytes_of(r->key), &raw))
		value = decoded_copy(raw, PROPERTY_UTF8);
	else
		status = finding_set(why, KMETA_BAD_ARGUMENT, "%s has no property %s", r->path,
		                     r->key);
	if (value)
		secret_add(out, value, strlen(value));
	out->failed |= !value;
	secret_free(value);
	secret_free_bytes(text, size);
	return status;
}

static enum kmeta_status provide_file(struct kmeta_buffer *out, const struct reference *r,
                                      struct kmeta_finding *why)
{
	char path[PATH_MAX], *text = NULL;
	size_t size = 0;
	enum kmeta_status status;

	if (!*r->path || strchr(r->key, '/') ||
	    snprintf(path, sizeof(path), "%s/%s", r->path, r->key) >= PATH_MAX)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "invalid reference: expected ${%s:DIRECTORY:FILE}", r->provider);
	status = read_provided(r, path, &text, &size, why);
	if (status == KMETA_OK)
		secret_add(out, text, size);
	secret_free_bytes(text, size);
	return status;
}

/* END: there is no such provider. */
static enum kmeta_status provide(struct kmeta_buffer *out, const struct reference *r,
                                 struct kmeta_finding *why)
{
	char room[PATH_MAX];
	struct kmeta_bytes list = provider_setting(r, NULL, room), item, class = { 0 };
	bool is_declared = false;

	while (typed_item(&list, &item))
		is_declared |= bytes_are(item, r->provider);
	if (is_declared)
		class = provider_setting(r, "class", room);
	if (!class.size)
		return !strcmp(r->provider, "env") ? provide_variable(out, r, why) : KMETA_END;
	if (bytes_are(class, KAFKA_PROVIDER("EnvVar")) ||
	    bytes_are(class, "io.strimzi.kafka.EnvVarConfigProvider"))
		return provide_variable(out, r, why);
	if (bytes_are(class, KAFKA_PROVIDER("File")))
		return provide_property(out, r, why);
	if (bytes_are(class, KAFKA_PROVIDER("Directory")))
		return provide_file(out, r, why);
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "unsupported provider %s; expected Kafka's FileConfigProvider, "
	                   "DirectoryConfigProvider or EnvVarConfigProvider",
	                   room);
}

/* ---- values ---- */

/* Appends what "${...}" stands for. */
static enum kmeta_status put_reference(struct kmeta_buffer *out, struct kmeta_bytes all,
                                       const char *at, size_t size, struct kmeta_finding *why)
{
	char *inside = strndup(at + 2, size - 3), *rest = inside;
	struct reference r = { .all = all };
	enum kmeta_status status;

	if (!inside)
		return finding_memory(why);
	r.provider = strsep(&rest, ":");
	r.path = rest && strchr(rest, ':') ? strsep(&rest, ":") : "";
	r.key = rest;
	status = r.key ? provide(out, &r, why) : KMETA_END;
	secret_free_bytes(inside, size - 3);
	if (status == KMETA_END)
		secret_add(out, at, size);
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status put_resolved(struct kmeta_buffer *out, struct kmeta_bytes all,
                                      const char *at, struct kmeta_finding *why)
{
	for (int i = 0; i <= MOST_REFERENCES; i++) {
		const char *begin = strstr(at, "${"), *end = begin ? strchr(begin, '}') : NULL;

		secret_add(out, at, end ? (size_t)(begin - at) : strlen(at) + 1);
		if (!end)
			return out->failed ? finding_memory(why) : KMETA_OK;
		at = end + 1;
		if (put_reference(out, all, begin, (size_t)(at - begin), why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "too many config provider references (the limit is %d)",
	                   MOST_REFERENCES);
}

enum kmeta_status providers_resolve(struct kmeta_bytes all, struct kmeta_bytes raw, char **value,
                                    struct kmeta_finding *why)
{
	struct kmeta_buffer out = { 0 };
	char *text = decoded_copy(raw, PROPERTY_LATIN1);
	enum kmeta_status status = text ? put_resolved(&out, all, text, why) : finding_memory(why);

	if (status == KMETA_OK) {
		const struct kmeta_bytes trimmed = chars_trim(kmeta_buffer_bytes(&out));

		*value = strndup(trimmed.size ? (const char *)trimmed.data : "", trimmed.size);
		status = *value ? KMETA_OK : finding_memory(why);
	}
	secret_free(text);
	secret_free_bytes(out.at, out.size);
	return status;
}
