/* SPDX-License-Identifier: Apache-2.0 */
/* kerberos.c: the client's side of GSSAPI with Kerberos 5 (RFC 4752), without a security layer. */
#include "live/net/kerberos.h"

#ifdef KMETA_WITH_SASL

#include <errno.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "core/base/finding.h"
#include "live/net/packet.h"

enum { NO_SECURITY_LAYER = 1, LAYER_MESSAGE = 4 };

struct kerberos {
	gss_cred_id_t credential;
	gss_ctx_id_t context;
	gss_name_t service;
	bool proved;         /* both sides are authenticated; the security layer is next */
	char principal[200]; /* empty: not known yet */
	char target[320];    /* "kafka@HOST", for messages */
};

static gss_buffer_desc gss_text(const char *text)
{
	return (gss_buffer_desc){ .length = strlen(text), .value = (void *)(uintptr_t)text };
}

/* Reports a failure with the messages of GSSAPI and Kerberos. */
static enum kmeta_status refuse_ticket(struct kmeta_finding *why, OM_uint32 major, OM_uint32 minor,
                                       const char *failure, const char *name)
{
	const bool by_kerberos = minor != 0;
	gss_buffer_desc text = GSS_C_EMPTY_BUFFER;
	OM_uint32 ignored, more = 0;
	char shown[300] = "";

	if (!GSS_ERROR(gss_display_status(&ignored, by_kerberos ? minor : major,
	                                  by_kerberos ? GSS_C_MECH_CODE : GSS_C_GSS_CODE,
	                                  GSS_C_NO_OID, &more, &text)))
		packet_text(shown, sizeof(shown),
		            (struct kmeta_bytes){ .data = text.value, .size = text.length });
	gss_release_buffer(&ignored, &text);
	return finding_set(why, KMETA_ACCESS_REFUSED, "Kerberos: %s %s: %s", failure, name, shown);
}

/* Java takes a path with or without a type before it, in any case. */
static const char *without_type(const char *name)
{
	static const char *const types[] = { "FILE:", "WRFILE:", "ANY:", "SRVTAB:" };

	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++)
		if (!strncasecmp(name, types[i], strlen(types[i])))
			return name + strlen(types[i]);
	return name;
}

/* The path of the keytab in the settings. NULL: none. */
static const char *chosen_keytab(const struct client_settings *s)
{
	if (!settings_is_true(s->use_keytab))
		return NULL;
	return s->keytab ? without_type(s->keytab) : "/etc/krb5.keytab";
}

/* "cache" NULL: the default one. "keytab" may be NULL. */
static OM_uint32 acquire_from(gss_cred_id_t *credential, gss_name_t principal, const char *cache,
                              const char *keytab, OM_uint32 *minor)
{
	gss_key_value_element_desc places[2];
	gss_key_value_set_desc store = { .count = 0, .elements = places };

	if (cache)
		places[store.count++] = (gss_key_value_element_desc){ "ccache", cache };
	if (keytab)
		places[store.count++] = (gss_key_value_element_desc){ "client_keytab", keytab };
	return gss_acquire_cred_from(minor, principal, GSS_C_INDEFINITE, GSS_C_NO_OID_SET,
	                             GSS_C_INITIATE, &store, credential, NULL, NULL);
}

/* Works with a copy of the user's cache, since Kerberos would add the tickets of services to it. */
static OM_uint32 acquire_by_cache(struct kerberos *k, const struct client_settings *s,
                                  gss_name_t principal, OM_uint32 *minor)
{
	gss_key_value_element_desc copy = { "ccache", "MEMORY:kmeta-fetch-copy" };
	const gss_key_value_set_desc store = { .count = 1, .elements = &copy };
	const char *cache = settings_is_true(s->use_ticket_cache) ? s->ticket_cache : NULL;
	gss_cred_id_t own = GSS_C_NO_CREDENTIAL;
	OM_uint32 major, ignored;

	major = acquire_from(&own, principal, cache ? without_type(cache) : NULL,
	                     chosen_keytab(s) ? "MEMORY:kmeta-fetch-none" : NULL, minor);
	if (!GSS_ERROR(major))
		major = gss_store_cred_into(minor, own, GSS_C_INITIATE, GSS_C_NO_OID, 1, 0, &store,
		                            NULL, NULL);
	gss_release_cred(&ignored, &own);
	return GSS_ERROR(major) ? major
	                        : acquire_from(&k->credential, principal, copy.value, NULL, minor);
}

/* As Java's Krb5LoginModule: the ticket cache first, and the keytab if that has no valid ticket. */
static enum kmeta_status acquire_tickets(struct kerberos *k, const struct client_settings *s,
                                         gss_name_t principal, struct kmeta_finding *why)
{
	const char *keytab = chosen_keytab(s);
	OM_uint32 major = GSS_S_NO_CRED, minor = 0;
	char typed[PATH_MAX + sizeof("FILE:")];

	if (!keytab || settings_is_true(s->use_ticket_cache))
		major = acquire_by_cache(k, s, principal, &minor);
	if (GSS_ERROR(major) && keytab) {
		/* Kerberos would only say that there are no tickets. */
		if (access(keytab, R_OK) < 0)
			return finding_set(why, KMETA_BAD_ARGUMENT, "cannot read the keytab %s: %s",
			                   keytab, strerror(errno));
		snprintf(typed, sizeof(typed), "FILE:%s", keytab);
		major = acquire_from(&k->credential, principal, "MEMORY:kmeta-fetch", typed,
		                     &minor);
	}
	if (GSS_ERROR(major))
		return refuse_ticket(why, major, minor, "no tickets (run kinit) for",
		                     s->principal ? s->principal : "this user");
	return KMETA_OK;
}

/* Copies the principal from the credentials. */
static void note_principal(struct kerberos *k)
{
	gss_buffer_desc text = GSS_C_EMPTY_BUFFER;
	gss_name_t name = GSS_C_NO_NAME;
	OM_uint32 ignored;

	if (!GSS_ERROR(gss_inquire_cred(&ignored, k->credential, &name, NULL, NULL, NULL)) &&
	    !GSS_ERROR(gss_display_name(&ignored, name, &text, NULL)))
		packet_text(k->principal, sizeof(k->principal),
		            (struct kmeta_bytes){ .data = text.value, .size = text.length });
	gss_release_buffer(&ignored, &text);
	gss_release_name(&ignored, &name);
}

enum kmeta_status kerberos_begin(struct kerberos **kerberos, const struct client_settings *settings,
                                 const char *host, struct kmeta_finding *why)
{
	struct kerberos *k = calloc(1, sizeof(*k));
	gss_name_t principal = GSS_C_NO_NAME;
	gss_buffer_desc text;
	OM_uint32 major, minor, ignored;
	enum kmeta_status status;

	*kerberos = NULL;
	if (!k)
		return finding_memory(why);
	*kerberos = k;
	snprintf(k->target, sizeof(k->target), "%s@%s",
	         settings->service ? settings->service : "kafka", host);
	text = gss_text(k->target);
	major = gss_import_name(&minor, &text, GSS_C_NT_HOSTBASED_SERVICE, &k->service);
	if (GSS_ERROR(major))
		return refuse_ticket(why, major, minor, "invalid service name", k->target);
	if (settings->principal) {
		text = gss_text(settings->principal);
		major = gss_import_name(&minor, &text, GSS_KRB5_NT_PRINCIPAL_NAME, &principal);
		if (GSS_ERROR(major))
			return refuse_ticket(why, major, minor, "unknown principal",
			                     settings->principal);
	}
	status = acquire_tickets(k, settings, principal, why);
	gss_release_name(&ignored, &principal);
	if (status == KMETA_OK)
		note_principal(k);
	return status;
}

void kerberos_end(struct kerberos *k)
{
	OM_uint32 ignored;

	if (!k)
		return;
	gss_delete_sec_context(&ignored, &k->context, GSS_C_NO_BUFFER);
	gss_release_cred(&ignored, &k->credential);
	gss_release_name(&ignored, &k->service);
	free(k);
}

const char *kerberos_principal(const struct kerberos *k)
{
	return k->principal;
}

/* One step of the mutual authentication with the server. */
static enum kmeta_status prove(struct kerberos *k, gss_buffer_desc *challenge,
                               struct kmeta_buffer *out, struct kmeta_finding *why)
{
	gss_buffer_desc token = GSS_C_EMPTY_BUFFER;
	OM_uint32 minor, ignored;
	const OM_uint32 major = gss_init_sec_context(
		&minor, k->credential, &k->context, k->service, GSS_C_NO_OID,
		GSS_C_MUTUAL_FLAG | GSS_C_SEQUENCE_FLAG | GSS_C_INTEG_FLAG, 0,
		GSS_C_NO_CHANNEL_BINDINGS, challenge, NULL, &token, NULL, NULL);

	kmeta_buffer_add(out, token.value, token.length);
	gss_release_buffer(&ignored, &token);
	if (GSS_ERROR(major))
		return refuse_ticket(why, major, minor, "cannot authenticate to", k->target);
	k->proved = major == GSS_S_COMPLETE;
	return KMETA_OK;
}

/* The server offers security layers. The client chooses none, and sends no authorization id. */
static enum kmeta_status choose_layer(struct kerberos *k, gss_buffer_desc *challenge,
                                      struct kmeta_buffer *out, struct kmeta_finding *why)
{
	static const char none[LAYER_MESSAGE] = { NO_SECURITY_LAYER };
	gss_buffer_desc offer = GSS_C_EMPTY_BUFFER, token = GSS_C_EMPTY_BUFFER;
	gss_buffer_desc choice = { .length = sizeof(none), .value = (void *)(uintptr_t)none };
	OM_uint32 minor, ignored, major;
	bool can_do_without;

	major = gss_unwrap(&minor, k->context, challenge, &offer, NULL, NULL);
	if (GSS_ERROR(major))
		return refuse_ticket(why, major, minor, "cannot negotiate a security layer with",
		                     k->target);
	can_do_without = offer.length == LAYER_MESSAGE &&
	                 (((const uint8_t *)offer.value)[0] & NO_SECURITY_LAYER);
	gss_release_buffer(&ignored, &offer);
	if (!can_do_without)
		return finding_set(why, KMETA_ACCESS_REFUSED,
		                   "Kerberos: %s requires a security layer, which Kafka does not "
		                   "support",
		                   k->target);
	major = gss_wrap(&minor, k->context, 0, GSS_C_QOP_DEFAULT, &choice, NULL, &token);
	kmeta_buffer_add(out, token.value, token.length);
	gss_release_buffer(&ignored, &token);
	if (GSS_ERROR(major))
		return refuse_ticket(why, major, minor, "cannot authenticate to", k->target);
	return KMETA_OK;
}

enum kmeta_status kerberos_step(struct kerberos *k, struct kmeta_bytes challenge,
                                struct kmeta_buffer *out, bool *last, struct kmeta_finding *why)
{
	gss_buffer_desc token = { .length = challenge.size,
		                  .value = (void *)(uintptr_t)challenge.data };

	*last = k->proved;
	return k->proved ? choose_layer(k, &token, out, why) : prove(k, &token, out, why);
}

#else

#include "core/base/finding.h"

enum kmeta_status kerberos_begin(struct kerberos **kerberos, const struct client_settings *settings,
                                 const char *host, struct kmeta_finding *why)
{
	(void)settings, (void)host;
	*kerberos = NULL;
	return finding_set(why, KMETA_BAD_ARGUMENT,
	                   "GSSAPI requires MIT Kerberos, which this build does not include");
}

void kerberos_end(struct kerberos *k)
{
	(void)k;
}

const char *kerberos_principal(const struct kerberos *k)
{
	(void)k;
	return "";
}

enum kmeta_status kerberos_step(struct kerberos *k, struct kmeta_bytes challenge,
                                struct kmeta_buffer *out, bool *last, struct kmeta_finding *why)
{
	(void)k, (void)challenge, (void)out;
	*last = true;
	return finding_set(why, KMETA_BAD_ARGUMENT, "this build does not support Kerberos");
}

#endif
