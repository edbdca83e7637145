/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fuzz_output.c: reads its input as the output of servers, and as a server.properties. What is kept
 * must be small, and a password must not be repeated.
 */
#include "diagnose/check/config_verdict.h"
#include "input.h"
#include "repair/plan/advice.h"

enum { KEPT_MOST = 16 << 10 };

static void check_message(const struct server_message *m)
{
	if (!m)
		return;
	CHECK(m->line > 0 && m->text.size && m->text.size < KEPT_MOST);
	CHECK(!memmem(m->text.at, m->text.size, "password=x", strlen("password=x")));
}

static void check_outputs(struct server_outputs *all, enum kmeta_status status)
{
	for (size_t n = 0; status == KMETA_OK && n < all->count; n++) {
		const struct server_output *o = &all->at[n];
		struct kmeta_buffer text = { 0 };
		struct headline verdict = { 0 };
		struct plan plan = { 0 };

		CHECK((o->fate >= SERVER_WAITS) == (o->decisive != NULL));
		CHECK(o->directories.size < KEPT_MOST);
		check_message(o->decisive);
		for (size_t k = 0; k < o->others_count; k++)
			check_message(o->others[k]);
		server_describe(&verdict, o);
		headline_put(&text, &verdict, 0);
		headline_release(&verdict);
		plan_advise_on_output(&plan, o);
		plan_put_text(&text, &plan, true);
		CHECK(plan.count && !text.failed && !memchr(text.at, '\033', text.size));
		plan_release(&plan);
		kmeta_buffer_release(&text);
	}
	server_outputs_release(all);
}

static void check_settings(const struct config *config)
{
	struct findings findings = { .limit = SIZE_MAX };
	const release_set taking = config_verdict(config, CONFIG_USUAL, false, &findings);

	for (const char *at = NULL; (at = config_next_directory(config, at));)
		CHECK(*at);
	/* An image may add a variable that is missing. */
	CHECK(findings.severities[KMETA_ERROR]
	              ? !(taking & CONFIG_USUAL)
	              : taking & CONFIG_USUAL || config->text.form != CONFIG_PROPERTIES);
	findings_release(&findings);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct server_outputs read = { 0 }, pasted = { .is_pasted = true };
	struct configs configs = { 0 };
	struct kmeta_finding why;
	struct stream s;
	char path[32];
	const int fd = file_of(data, size, path);

	if (stream_open(&s, path, path, false, &why) == KMETA_OK) {
		check_outputs(&read, server_outputs_of_stream(&read, &s, &why));
		stream_close(&s);
	}
	check_outputs(&pasted,
	              server_outputs_take(&pasted, (struct kmeta_bytes){ data, size }, &why));
	if (configs_read(&configs, path, true, &why) == KMETA_OK)
		check_settings(configs.at);
	configs_release(&configs);
	close(fd);
	return 0;
}
