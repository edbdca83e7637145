/* SPDX-License-Identifier: Apache-2.0 */
/* settings.h: reads login and TLS settings from a properties file of Kafka's tools. */
#ifndef KMETA_NET_SETTINGS_H
#define KMETA_NET_SETTINGS_H

#include "live/net/secrets.h"

/* The struct owns all texts. NULL: not set. */
struct client_settings {
	bool uses_tls, uses_login;
	bool any_name; /* do not check the name in the server's certificate */

	char *protocol, *mechanism, *jaas, *name_check;
	char *username, *password, *by_token; /* options of the login module */
	char *token_file;                     /* the file with the token of OAUTHBEARER */

	/* Options of the Kerberos login module. */
	char *principal, *use_keytab, *keytab, *use_ticket_cache, *ticket_cache, *service;

	char *truststore, *truststore_password, *truststore_pem;
	char *keystore, *keystore_password, *key_pem, *chain_pem, *key_password;
};

/* Called for each unknown property that may matter. May be NULL. */
typedef void settings_note(void *context, const char *message);

/*
 * Reads settings from the text of a properties file. "file"
 * is only for the finding. FAILED: a value is invalid. Call
 * settings_clear() in any case.
 */
KMETA_CHECKED enum kmeta_status settings_read(struct client_settings *settings, const char *text,
                                              size_t size, const char *file, settings_note *note,
                                              void *context, struct kmeta_finding *why);

/* True if a flag of a login module is set: Java takes "true" in any case. */
bool settings_is_true(const char *flag);

/* Overwrites and frees all texts. */
void settings_clear(struct client_settings *settings);

#endif
