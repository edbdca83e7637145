/* SPDX-License-Identifier: Apache-2.0 */
/* hosts.c: has kmeta-fetch copy running quorums into the scratch directory, so no reader links TLS. */
#include "hosts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <jansson.h>

#include "../memory_limit.h"
#include "archives.h"
#include "core/base/buffer.h"

bool host_is_named(const char *name)
{
	static const char digits[] = "0123456789";
	const char *port = strrchr(name, ':'), *at = strchr(name, '@'), *blank = strchr(name, ' ');

	/* Only a voter's id comes before an @ in a list of controllers. */
	return port && port[1] && !port[1 + strspn(port + 1, digits)] &&
	       (!at || at == name + strspn(name, digits)) &&
	       (!strchr(name, '/') || strstr(name, "://")) &&
	       (!blank || (blank > name && blank[-1] == ',')) && !common_is_time(name) &&
	       access(name, F_OK) != 0;
}

struct host_needs common_needs_all(const struct common *c)
{
	return (struct host_needs){ .follows = common_is_following(c) };
}

/* Returns the number of hosts if none has this name. */
static size_t number_of_host(const struct host_list *list, const char *name)
{
	size_t i = 0;

	while (i < list->count && strcmp(list->at[i].name, name) != 0)
		i++;
	return i;
}

/* One cluster must never get the password of another. NULL: there is no file. */
static const char *settings_of_host(const struct common *c, const char *name)
{
	const struct option_list *files = &c->client_settings;
	const size_t hosts = c->hosts.count;

	if (files->count < 2 || hosts < 2)
		return files->count ? files->at[files->count - 1].value : NULL;
	if (files->count != hosts)
		common_usage(c,
		             "got %zu --command-config options for %zu hosts; specify one file "
		             "for all hosts, or one per host",
		             files->count, hosts);
	if (c->named_addresses && c->named_addresses < hosts)
		common_usage(c, "ambiguous host order; specify hosts either as options or as "
		                "arguments, not both");
	return files->at[number_of_host(&c->hosts, name)].value;
}

struct sibling host_start_fetch(const struct common *c, const char *name, const char *const more[4])
{
	const struct option_word progress = words_whens(c->show_progress);
	const char *words[SIBLING_WORDS] = { "fetch", "--timeout", c->timeout ? c->timeout : "10s",
		                             "--progress", progress.word };
	const char *settings = settings_of_host(c, name);
	const char *const optional[] = { c->quiet ? "--quiet" : NULL,
		                         settings ? "--command-config" : NULL,
		                         settings,
		                         more[0],
		                         more[1],
		                         more[2],
		                         more[3],
		                         "--",
		                         name };
	const char **end = words;
	struct sibling fetcher;

	sibling_require("HOST:PORT");
	while (*end)
		end++;
	for (size_t i = 0; i < sizeof(optional) / sizeof(optional[0]); i++)
		if (optional[i])
			*end++ = optional[i];
	memory_limit_suspend();
	fetcher = sibling_start(words);
	memory_limit_resume();
	if (!fetcher.process)
		common_usage(c, "cannot run kmeta-fetch: %s", strerror(errno));
	return fetcher;
}

json_t *host_ask_status(const struct common *c, const char *name, bool *is_well)
{
	struct sibling fetcher = host_start_fetch(
		c, name, (const char *[4]){ "--quiet", "--status", "--output=json" });
	json_t *status = json_loadfd(fetcher.output, 0, nullptr);
	const bool has_succeeded = sibling_end(&fetcher);

	if (is_well)
		*is_well = has_succeeded;
	return status;
}

/* A list may be too long for the name of a directory. Its first controller is an input too. */
static char *new_place_of_host(struct common *c, const char *name)
{
	char *shown = strndup(name, strlen(name) > NAME_MAX ? strcspn(name, ",") : strlen(name));
	struct kmeta_finding why;
	char *path = NULL;

	if (!shown)
		common_usage(c, "out of memory");
	if (archives_new_place(c, shown, &path, &why) != KMETA_OK) {
		common_say(c, &why);
		common_give_up(c);
	}
	free(shown);
	return path;
}

/* END: the leader has deleted records meanwhile. FAILED: kmeta-fetch has said why. */
static enum kmeta_status try_host(struct common *c, struct host *host, bool is_latest, bool follows)
{
	struct sibling fetcher;
	char *out, byte;

	sibling_require("HOST:PORT");
	host->path = new_place_of_host(c, host->name);
	out = common_allocated(c, string_format("--out=%s", host->path));
	fetcher = host_start_fetch(c, host->name,
	                           (const char *[]){ out, is_latest ? "--latest" : "--checkpoints",
	                                             follows ? "--follow" : NULL, NULL });
	free(out);
	if (read(fetcher.output, &byte, 1) != 1) {
		if (!sibling_end(&fetcher) || follows)
			return KMETA_FAILED;
	} else if (byte == HOST_ASK_AGAIN) {
		sibling_end(&fetcher);
		return KMETA_END;
	} else {
		fcntl(fetcher.output, F_SETFL, O_NONBLOCK);
		host->follower = fetcher;
	}
	return KMETA_OK;
}

/* After a failure, which is reported, the host has no path. */
static void fetch_host(struct common *c, struct host *host, bool is_latest, bool follows)
{
	enum { TRIES = 5 };
	struct kmeta_finding gone;

	for (int i = 0; i < TRIES; i++) {
		const enum kmeta_status status = try_host(c, host, is_latest, follows);

		if (status == KMETA_OK)
			return;
		spool_remove(host->path);
		string_replace(&host->path, NULL);
		if (status == KMETA_FAILED)
			return;
	}
	common_fault(&gone, KMETA_LOG_GONE, host->name,
	             "the leader deleted records before they could be fetched (%d attempts). Use "
	             "kmeta fetch --over-gap to fetch the remaining records",
	             TRIES);
	common_say(c, &gone);
}

static void drop_copy(struct host *host)
{
	if (host->follower.process)
		sibling_end(&host->follower);
	free(host->path);
}

static bool is_asked_at_a_point(const struct common *c, const char *name)
{
	const size_t size = strlen(name);

	for (size_t i = 0; i < c->typed_count; i++)
		if (!strncmp(c->typed[i], name, size) && c->typed[i][size] == '@' &&
		    strcmp(c->typed[i] + size, "@end") != 0)
			return true;
	return c->since || c->until;
}

static bool has_last_records(const struct common *c, const char *path, int64_t count)
{
	struct input copy;
	bool has;

	input_begin(&copy, c, path, "", ORIGIN_HOST);
	has = !count || (input_start(&copy) && input_end(&copy) &&
	                 (!copy.extent.start.offset ||
	                  copy.extent.end.offset - copy.extent.start.offset >= count));
	input_release(&copy);
	return has;
}

static void copy_what_is_needed(struct common *c, struct host *host)
{
	const struct host_needs needs = c->command->needs(c);

	if (needs.is_about_end && !is_asked_at_a_point(c, host->name)) {
		fetch_host(c, host, true, needs.follows);
		if (!host->path || has_last_records(c, host->path, needs.last_records))
			return;
		drop_copy(host);
	}
	fetch_host(c, host, false, needs.follows);
}

void hosts_add(struct common *c, const char *name)
{
	struct host_list *list = &c->hosts;

	if (!c->command->needs)
		common_usage(c,
		             "this command requires log directories. Back up the running quorum "
		             "first: kmeta fetch %s --out=DIR",
		             name);
	if (number_of_host(list, name) < list->count)
		return;
	if (!ARRAY_RESERVE(list->at, list->capacity, list->count + 1))
		common_usage(c, "out of memory");
	list->at[list->count++] = (struct host){ .name = common_allocated(c, strdup(name)) };
}

static struct host *host_named(struct common *c, const char *name)
{
	hosts_add(c, name);
	return &c->hosts.at[number_of_host(&c->hosts, name)];
}

const char *hosts_open(struct common *c, const char *name)
{
	struct host *host = host_named(c, name);

	if (!host->path)
		copy_what_is_needed(c, host);
	return host->path;
}

static bool listen_to(struct host *host, struct kmeta_buffer *said)
{
	char text[512];
	ssize_t size;

	while ((size = read(host->follower.output, text, sizeof(text))) > 0)
		buffer_add(said, text, (size_t)size);
	if (size < 0)
		return true;
	sibling_end(&host->follower);
	buffer_text(said, "kmeta-fetch has exited, so no more records will arrive\n");
	return false;
}

bool hosts_listen(struct common *c, struct kmeta_buffer *said)
{
	bool goes_on = true;

	for (size_t i = 0; i < c->hosts.count; i++)
		if (c->hosts.at[i].follower.process)
			goes_on &= listen_to(&c->hosts.at[i], said);
	c->trouble |= !goes_on;
	return goes_on;
}

bool hosts_keep_up(struct common *c)
{
	struct kmeta_buffer said = { 0 };
	const bool goes_on = hosts_listen(c, &said);

	if (said.size)
		output_message(&c->out, kmeta_buffer_bytes(&said));
	kmeta_buffer_release(&said);
	return goes_on;
}

void hosts_release(struct common *c)
{
	for (size_t i = 0; i < c->hosts.count; i++) {
		drop_copy(&c->hosts.at[i]);
		free(c->hosts.at[i].name);
	}
	free(c->hosts.at);
}
