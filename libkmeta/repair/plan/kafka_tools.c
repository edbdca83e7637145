/* SPDX-License-Identifier: Apache-2.0 */
/* kafka_tools.c: writes the commands of Kafka's own tools. */
#include "core/base/quote.h"
#include "repair/plan/plan.h"

void plan_format_node(struct plan *p, const char *cluster_id, bool is_dynamic)
{
	struct kmeta_buffer *out = plan_command(p);

	buffer_text(
		out,
		"kafka-storage.sh format --ignore-formatted --config \"$CONFIG\" --cluster-id=");
	quote_shell(out, bytes_of(cluster_id));
	buffer_text(out, is_dynamic ? " --no-initial-controllers" : "");
}

void plan_name_listener(struct plan *p, struct kmeta_bytes listener)
{
	buffer_text(&plan_last(p)->text, "; these addresses belong to listener ");
	quote_terminal(&plan_last(p)->text, listener);
	buffer_text(&plan_last(p)->text,
	            ", and must match those of the first listener in controller.listener.names");
}

/* The tool takes the settings of the node and those of a client from one file. */
void plan_change_voters(struct plan *p, struct kmeta_bytes controllers, int protocol,
                        const char *words)
{
	/* By Kafka's SecurityProtocol. */
	static const char *const needs[] = {
		NULL,
		"SSL and an administrator's ssl.* configs",
		"SASL_PLAINTEXT and an administrator's sasl.mechanism and sasl.jaas.config",
		"SASL_SSL and an administrator's ssl.* configs, sasl.mechanism and "
		"sasl.jaas.config",
	};
	const char *need = protocol >= 0 && (size_t)protocol < sizeof(needs) / sizeof(*needs)
	                           ? needs[protocol]
	                           : NULL;
	struct kmeta_buffer *out = plan_command(p);

	if (need)
		buffer_format(&plan_last(p)->text,
		              "; CLIENT is a copy of CONFIG with security.protocol=%s", need);
	buffer_format(out,
	              "kafka-metadata-quorum.sh --command-config \"$%s\" --bootstrap-controller ",
	              need ? "CLIENT" : "CONFIG");
	quote_shell(out, controllers.size ? controllers : bytes_of("HOST:PORT"));
	buffer_format(out, " %s", words);
}
