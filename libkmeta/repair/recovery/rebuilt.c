/* SPDX-License-Identifier: Apache-2.0 */
/* rebuilt.c: says what a state lacks that only the partitions made, and how to get it back. */
#include "repair/recovery/recovery.h"
#include "repair/rewrite/entities.h"

/* Returns the value of the first broker that has one. Without "data": no settings are whole. */
static struct kmeta_bytes value_of_brokers(const struct recovery *s, const char *name)
{
	struct kmeta_bytes value = { 0 };

	for (const struct config *at = NULL; !value.size && (at = recovery_broker_config(s, at));) {
		const struct config_entry *entry = config_entry(&at->text, name);

		if (entry ? !entry->is_template : at->text.form != CONFIG_OVERRIDES)
			value = entry ? entry->value : bytes_of("");
	}
	return value;
}

static void say_features(struct recovery *s)
{
	const char *level = kmeta_metadata_version_name(s->moment.level);

	buffer_format(&s->result.text,
	              "rebuilt from the partitions alone, with metadata.version %s and %s\n",
	              level ? level : "unknown",
	              s->has_first_records
	                      ? "the features from bootstrap.checkpoint; repeat any later feature "
	                        "upgrades with kafka-features.sh upgrade"
	                      : "no other features. Enable features such as group.version and "
	                        "transaction.version with kafka-features.sh upgrade");
	if (s->had_elr)
		buffer_text(&s->result.text,
		            "left out: the feature " ELR_FEATURE
		            ", which would prevent partition leader election on first startup. "
		            "Enable the feature once all brokers are running\n");
}

static void say_rights(struct recovery *s)
{
	const struct kmeta_bytes authorizer = value_of_brokers(s, "authorizer.class.name");
	const enum configured allows =
		recovery_configured_switch(s, "allow.everyone.if.no.acl.found");

	buffer_format(&s->result.text, "lost: configs, ACLs, quotas and %susers. ",
	              s->state->counts[KMETA_SCRAM] ? "all non-bootstrap " : "");
	if (authorizer.data && !authorizer.size)
		buffer_text(&s->result.text,
		            "No ACLs are needed, because the brokers have no authorizer\n");
	else if (allows == CONFIGURED_UNKNOWN)
		buffer_text(&s->result.text,
		            "If the brokers use an authorizer, only super.users will have access "
		            "until you add ACLs. If allow.everyone.if.no.acl.found=true, "
		            "everyone will have full access instead\n");
	else if (allows == CONFIGURED_OFF)
		buffer_text(&s->result.text,
		            "Only super.users will have access until you add ACLs\n");
	else
		buffer_text(&s->result.text,
		            "Everyone will have full access, because "
		            "allow.everyone.if.no.acl.found is true. Block clients until you "
		            "have added ACLs\n");
}

/* No broker serves before it can log in, so no tool can add its user afterwards. */
static void say_users(struct recovery *s)
{
	static const char *const mechanisms[] = { "SCRAM-SHA-256", "SCRAM-SHA-512" };
	const struct kmeta_bytes value =
		value_of_brokers(s, "sasl.mechanism.inter.broker.protocol");
	const char *mechanism = mechanisms[bytes_are(value, mechanisms[1])];

	buffer_text(&s->result.text, "  To recreate a user: kafka-configs.sh --alter --add-config "
	                             "'SCRAM-SHA-256=[password=...]' --user NAME\n");
	if (s->asked->users_of || (value.data && !bytes_are(value, mechanism)))
		return;
	buffer_format(&s->result.text,
	              "warning: %s with SCRAM, %sthey need their SCRAM user on first startup. %s "
	              "a spare directory with that user, and run this again with "
	              "--users-of=spare:\n"
	              "     printf '%%s\\n"
	              "' process.roles=controller node.id=1 "
	              "controller.quorum.voters=1@localhost:1 controller.listener.names=C "
	              "listeners=C://localhost:1 log.dirs=spare >spare.properties\n"
	              "     kafka-storage.sh format -t SpareSpareSpareSpareAA -c "
	              "spare.properties --add-scram \"%s=[name=$NAME,password=$PASSWORD]\"\n",
	              value.data ? "the brokers authenticate" : "if the brokers authenticate",
	              value.data ? "so " : "",
	              s->state->counts[KMETA_SCRAM]
	                      ? "Unless that user is in bootstrap.checkpoint, format"
	                      : "Format",
	              mechanism);
}

void recovery_explain_rebuilt(struct recovery *s)
{
	recovery_note_loss(s);
	say_features(s);
	say_rights(s);
	say_users(s);
	buffer_text(&s->result.text,
	            "warning: include every log directory of every broker. An omitted directory "
	            "may have newer records, and its partitions will be treated as stray\n");
}
