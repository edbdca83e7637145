/* SPDX-License-Identifier: Apache-2.0 */
/* settings.c: reads login and TLS settings from a properties file of Kafka's tools. */
#include "live/net/settings.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "core/base/chars.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/property.h"
#include "live/net/jaas.h"
#include "live/net/providers.h"

/* The member for each property. */
static const struct {
	const char *name;
	size_t member;
} understood[] = {
#define MEMBER(member) offsetof(struct client_settings, member)
	{ "security.protocol", MEMBER(protocol) },
	{ "sasl.mechanism", MEMBER(mechanism) },
	{ "sasl.jaas.config", MEMBER(jaas) },
	{ "sasl.oauthbearer.token.endpoint.url", MEMBER(token_file) },
	{ "sasl.kerberos.service.name", MEMBER(service) },
	{ "ssl.truststore.location", MEMBER(truststore) },
	{ "ssl.truststore.password", MEMBER(truststore_password) },
	{ "ssl.truststore.certificates", MEMBER(truststore_pem) },
	{ "ssl.keystore.location", MEMBER(keystore) },
	{ "ssl.keystore.password", MEMBER(keystore_password) },
	{ "ssl.keystore.key", MEMBER(key_pem) },
	{ "ssl.keystore.certificate.chain", MEMBER(chain_pem) },
	{ "ssl.key.password", MEMBER(key_password) },
	{ "ssl.endpoint.identification.algorithm", MEMBER(name_check) },
};

/* The member for each option of the login module. */
static const struct {
	const char *name;
	size_t member;
} login_options[] = {
	{ "username", MEMBER(username) },
	{ "password", MEMBER(password) },
	{ "tokenauth", MEMBER(by_token) },
	{ "principal", MEMBER(principal) },
	{ "useKeyTab", MEMBER(use_keytab) },
	{ "keyTab", MEMBER(keytab) },
	{ "useTicketCache", MEMBER(use_ticket_cache) },
	{ "ticketCache", MEMBER(ticket_cache) },
	{ "serviceName", MEMBER(service) },
#undef MEMBER
};

/*
 * Properties to ignore without a note: the content of the stores says the same, or only Java needs
 * them.
 */
static const char *const passed_over[] = {
	"ssl.truststore.type",
	"ssl.keystore.type",
	"ssl.protocol",
	"ssl.provider",
	"ssl.keymanager.algorithm",
	"ssl.trustmanager.algorithm",
	"sasl.kerberos.kinit.cmd",
	"sasl.kerberos.min.time.before.relogin",
	"sasl.kerberos.ticket.renew.jitter",
	"sasl.kerberos.ticket.renew.window.factor",
};

bool settings_is_true(const char *flag)
{
	return flag && !strcasecmp(flag, "true");
}

/* ---- secrets ---- */

/* Sets the member to NULL, since it may be in both tables (the Kerberos service). */
static void secret_clear(char **text)
{
	secret_free(*text);
	*text = NULL;
}

static char **text_at(struct client_settings *settings, size_t member)
{
	return (char **)(void *)((char *)settings + member);
}

void settings_clear(struct client_settings *settings)
{
	for (size_t i = 0; i < sizeof(understood) / sizeof(understood[0]); i++)
		secret_clear(text_at(settings, understood[i].member));
	for (size_t i = 0; i < sizeof(login_options) / sizeof(login_options[0]); i++)
		secret_clear(text_at(settings, login_options[i].member));
	*settings = (struct client_settings){ 0 };
}

/* ---- refusals ---- */

static enum kmeta_status refuse_property(struct kmeta_finding *why, const char *file,
                                         const char *name, const char *what)
{
	return finding_refuse(why, KMETA_BAD_ARGUMENT, file, "%s: %s", name, what);
}

/* Only for values that are no secret. Stops where a continued line may have one. */
static enum kmeta_status refuse_value(struct kmeta_finding *why, const char *file, const char *name,
                                      const char *takes, const char *value)
{
	const int shown = (int)strcspn(value, "=: \t");

	return finding_refuse(why, KMETA_BAD_ARGUMENT, file, "%s: expected %s, got '%.*s%s'", name,
	                      takes, shown + !!value[shown], value, value[shown] ? "..." : "");
}

static enum kmeta_status check_properties_text(struct kmeta_bytes all, const char *file,
                                               struct kmeta_finding *why)
{
	struct kmeta_bytes raw;
	char name[80];

	if (memchr(all.data, '\0', all.size))
		return refuse_property(why, file, "the file is binary or UTF-16",
		                       "Kafka's tools expect ISO-8859-1 text");
	if (!property_is_malformed(all, &raw))
		return KMETA_OK;
	property_decode(raw, PROPERTY_LATIN1, name, sizeof(name));
	return refuse_property(why, file, name,
	                       "malformed \\uXXXX escape: write a backslash as \\\\");
}

/* ---- properties ---- */

static bool may_matter(const char *name)
{
	for (size_t i = 0; i < sizeof(passed_over) / sizeof(passed_over[0]); i++)
		if (!strcmp(passed_over[i], name))
			return false;
	return !strncasecmp(name, "ssl.", 4) || !strncasecmp(name, "sasl.", 5) ||
	       !strncasecmp(name, "security.", 9);
}

static bool has_utf8(struct kmeta_bytes text)
{
	while (text.size)
		if (utf8_take(&text) >= 0x80)
			return true;
	return false;
}

/* Returns what may surprise the author of a property, or NULL. */
static const char *surprise_in(struct client_settings *settings, const char *name,
                               struct kmeta_bytes raw)
{
	for (size_t i = 0; i < sizeof(understood) / sizeof(understood[0]); i++) {
		const char *value = *text_at(settings, understood[i].member);

		if (!value || strcmp(understood[i].name, name) != 0)
			continue;
		if (strstr(value, "${file:") || strstr(value, "${dir"))
			return "refers to a provider not listed in config.providers; using the "
			       "literal value";
		return has_utf8(raw) ? "looks like UTF-8, but Kafka's clients read ISO-8859-1: use "
		                       "escapes such as \\u00e4"
		                     : NULL;
	}
	return may_matter(name) ? "is ignored" : NULL;
}

static void note_surprises(struct client_settings *settings, struct kmeta_bytes all,
                           const char *file, settings_note *note, void *context)
{
	struct property property;

	while (property_next(&all, &property)) {
		struct kmeta_finding said;
		const char *surprise;
		char name[80];

		property_decode(property.name, PROPERTY_LATIN1, name, sizeof(name));
		surprise = surprise_in(settings, name, property.value);
		if (!surprise)
			continue;
		finding_set(&said, KMETA_BAD_ARGUMENT, "%.120s: %s %s", file, name, surprise);
		note(context, said.message);
	}
}

static enum kmeta_status take_understood(struct client_settings *settings, struct kmeta_bytes all,
                                         const char *file, struct kmeta_finding *why)
{
	for (size_t i = 0; i < sizeof(understood) / sizeof(understood[0]); i++) {
		struct kmeta_finding cause;
		struct kmeta_bytes raw;

		if (property_find(all, PROPERTY_LATIN1, bytes_of(understood[i].name), &raw) &&
		    providers_resolve(all, raw, text_at(settings, understood[i].member), &cause) !=
		            KMETA_OK)
			return refuse_property(why, file, understood[i].name, cause.message);
	}
	return KMETA_OK;
}

/* If only that file exists, takes a path as the bytes in the properties, which may be UTF-8. */
static void settle_encoding(char *path)
{
	char *bytes = path && access(path, F_OK) != 0 ? strdup(path) : NULL;
	size_t size = 0;

	if (!bytes)
		return;
	for (struct kmeta_bytes rest = bytes_of(path); rest.size;)
		bytes[size++] = (char)utf8_take(&rest);
	bytes[size] = '\0';
	if (access(bytes, F_OK) == 0)
		memcpy(path, bytes, size + 1);
	free(bytes);
}

static enum kmeta_status take_protocol(struct client_settings *settings, const char *file,
                                       struct kmeta_finding *why)
{
	static const struct {
		const char *name;
		bool tls, login;
	} protocols[] = { { "PLAINTEXT", false, false },
		          { "SSL", true, false },
		          { "SASL_PLAINTEXT", false, true },
		          { "SASL_SSL", true, true } };

	for (size_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++) {
		if (settings->protocol && strcasecmp(settings->protocol, protocols[i].name) != 0)
			continue;
		settings->uses_tls = protocols[i].tls;
		settings->uses_login = protocols[i].login;
		return KMETA_OK;
	}
	return refuse_value(why, file, "security.protocol",
	                    "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", settings->protocol);
}

/* ---- login ---- */

static bool keep_login_text(char **member, const char *text)
{
	secret_free(*member);
	*member = strdup(text);
	return *member != NULL;
}

static bool take_jaas_option(struct client_settings *settings, const char *name, const char *value)
{
	for (size_t i = 0; i < sizeof(login_options) / sizeof(login_options[0]); i++)
		if (!strcmp(name, login_options[i].name))
			return keep_login_text(text_at(settings, login_options[i].member), value);
	return true;
}

static enum kmeta_status take_jaas(struct client_settings *settings, const char *file,
                                   struct kmeta_finding *why)
{
	struct jaas jaas;
	char *name, *value;
	size_t size;
	bool has_room = true;

	if (!settings->jaas)
		return KMETA_OK;
	size = strlen(settings->jaas);
	if (!jaas_begin(&jaas, settings->jaas))
		return refuse_property(why, file, "sasl.jaas.config",
		                       "expected the form 'MODULE required username=\"...\" "
		                       "password=\"...\";'");
	while (has_room && jaas_next(&jaas, &name, &value))
		has_room = take_jaas_option(settings, name, value);
	/* The text has NULs now, so secret_free() would overwrite only its first word. */
	explicit_bzero(settings->jaas, size);
	return has_room ? KMETA_OK : finding_memory(why);
}

static enum kmeta_status check_password(struct client_settings *settings, const char *file,
                                        struct kmeta_finding *why)
{
	return settings->username && settings->password
	               ? KMETA_OK
	               : refuse_property(why, file, "sasl.jaas.config",
	                                 "a username and password are required");
}

static enum kmeta_status check_token_file(struct client_settings *settings, const char *file,
                                          struct kmeta_finding *why)
{
	char *url = settings->token_file;
	const char *path = url && text_starts_with(url, "file:") ? url + strlen("file:") : NULL;

	if (path && text_starts_with(path, "//"))
		path += 2;
	if (!path || *path != '/')
		return refuse_property(
			why, file, "sasl.oauthbearer.token.endpoint.url",
			"expected file:///PATH to a token file; token endpoints are not supported");
	memmove(url, path, strlen(path) + 1);
	return KMETA_OK;
}

static enum kmeta_status take_login(struct client_settings *settings, const char *file,
                                    struct kmeta_finding *why)
{
	static const struct {
		const char *mechanism;
		enum kmeta_status (*check)(struct client_settings *settings, const char *file,
		                           struct kmeta_finding *why);
	} mechanisms[] = { { "PLAIN", check_password },
		           { "SCRAM-SHA-256", check_password },
		           { "SCRAM-SHA-512", check_password },
		           { "OAUTHBEARER", check_token_file },
		           /* GSSAPI needs no options: without them it uses the tickets of kinit. */
		           { "GSSAPI", NULL } };
	enum kmeta_status status;

	if (!settings->uses_login)
		return KMETA_OK;
	status = take_jaas(settings, file, why);
	if (status != KMETA_OK)
		return status;
	/* The default of Kafka's clients. */
	if (!settings->mechanism && !keep_login_text(&settings->mechanism, "GSSAPI"))
		return finding_memory(why);
	for (size_t i = 0; i < sizeof(mechanisms) / sizeof(mechanisms[0]); i++)
		if (!strcmp(settings->mechanism, mechanisms[i].mechanism))
			return mechanisms[i].check ? mechanisms[i].check(settings, file, why)
			                           : KMETA_OK;
	return refuse_value(why, file, "sasl.mechanism",
	                    "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI",
	                    settings->mechanism);
}

enum kmeta_status settings_read(struct client_settings *settings, const char *text, size_t size,
                                const char *file, settings_note *note, void *context,
                                struct kmeta_finding *why)
{
	/* Editors of Windows begin with this mark, which would hide the first property. */
	const size_t mark = size >= 3 && !memcmp(text, "\xef\xbb\xbf", 3) ? 3 : 0;
	const struct kmeta_bytes all = bytes_at(text + mark, size - mark);
	enum kmeta_status status = check_properties_text(all, file, why);

	*settings = (struct client_settings){ 0 };
	if (status == KMETA_OK)
		status = take_understood(settings, all, file, why);
	if (status == KMETA_OK && note)
		note_surprises(settings, all, file, note, context);
	if (status == KMETA_OK)
		status = take_protocol(settings, file, why);
	if (status == KMETA_OK)
		status = take_login(settings, file, why);
	settle_encoding(settings->truststore);
	settle_encoding(settings->keystore);
	settle_encoding(settings->token_file);
	settle_encoding(settings->keytab);
	settle_encoding(settings->ticket_cache);
	settings->any_name = settings->name_check && !*settings->name_check;
	return status;
}
