/* SPDX-License-Identifier: Apache-2.0 */
/* shell_path.c: translates the paths of kafka-metadata-shell. */
#include "core/select/shell_path.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"

/* Appends the name below a branch, and takes what it has used of the rest. */
typedef void branch_put(struct kmeta_buffer *out, struct kmeta_bytes name, const char **rest);

/* Takes the next part of a path. Empty: there is none. */
static struct kmeta_bytes next_path_part(const char **rest)
{
	const char *part = *rest + strspn(*rest, "/");

	*rest = part + strcspn(part, "/");
	return bytes_at(part, (size_t)(*rest - part));
}

/* finalized_NAME */
static void put_shell_feature(struct kmeta_buffer *out, struct kmeta_bytes name, const char **rest)
{
	(void)rest;
	bytes_skip(&name, "finalized_");
	buffer_add(out, name.data, name.size);
}

/* TOPIC:orders, or BROKER for the defaults. */
static void put_shell_resource(struct kmeta_buffer *out, struct kmeta_bytes name, const char **rest)
{
	size_t at = 0;

	(void)rest;
	for (; at < name.size && name.data[at] != ':'; at++) {
		const uint8_t c = name.data[at];

		buffer_char(out, (char)(c == '_' ? '-' : c >= 'A' && c <= 'Z' ? c | 0x20 : c));
	}
	buffer_char(out, '/');
	if (at < name.size)
		buffer_add(out, name.data + at + 1, name.size - at - 1);
	else
		buffer_text(out, name.data[at - 1] == '*' ? "*" : "(default)");
}

/* clientId(app)_user(alice). A backslash stays, since it means the same in a glob. */
static void put_shell_client(struct kmeta_buffer *out, struct kmeta_bytes name, const char **rest)
{
	const char *at = (const char *)name.data, *const end = *rest, *open, *close;

	for (; at < end && (open = memchr(at, '(', (size_t)(end - at))); at = close + 1) {
		const char *quote = "";

		for (close = open + 1; close < end && *close != ')'; close++) {
			quote = *close == ',' ? "\"" : quote;
			close += *close == '\\' && close + 1 < end;
		}
		buffer_text(out, *at == '_' ? "," : "");
		at += *at == '_';
		if (!strncmp(at, "clientId(", strlen("clientId(")))
			buffer_text(out, "client-id");
		else
			buffer_add(out, at, (size_t)(open - at));
		buffer_format(out, ":%s%.*s%s", quote, (int)(close - open - 1), open + 1,
		              close == open + 1 ? "(default)" : quote);
	}
	if (at < end)
		buffer_add(out, at, (size_t)(end - at));
}

/* The shell has the mechanism above the user. */
static void put_shell_user(struct kmeta_buffer *out, struct kmeta_bytes name, const char **rest)
{
	const struct kmeta_bytes user = next_path_part(rest);

	buffer_add(out, user.data, user.size);
	buffer_text(out, user.size ? "/" : "*/");
	buffer_add(out, name.data, name.size);
}

/* The first that fits counts. Those outside of "image" are the tree of the releases before 3.6. */
static const struct branch {
	const char *shell, *own;
	branch_put *put; /* NULL: the name stays */
} branches[] = {
	{ "image/topics/byName", "topics", NULL },
	{ "image/topics/byId", "topics", NULL },
	{ "image/topics", "topics", NULL },
	{ "image/cluster/brokers", "brokers", NULL },
	{ "image/cluster/controllers", "controllers", NULL },
	/* Both of these, and not configs. */
	{ "image/cluster", "[bc]??[kt]*", NULL },
	{ "image/features/metadataVersion", "features/metadata.version", NULL },
	{ "image/features/zkMigrationState", "zk-migration", NULL },
	{ "image/features", "features", put_shell_feature },
	{ "image/configs", "configs", put_shell_resource },
	{ "image/clientQuotas", "quotas", put_shell_client },
	{ "image/producerIds/nextProducerId", "producer-ids", NULL },
	{ "image/producerIds", "producer-ids", NULL },
	{ "image/acls/byId", "acls", NULL },
	{ "image/acls", "acls", NULL },
	{ "image/scram", "scram", put_shell_user },
	{ "image/delegationToken", "tokens", NULL },
	{ "topics", "topics", NULL },
	{ "topicIds", "topics", NULL },
	{ "brokers", "brokers", NULL },
	{ "configs", "configs", NULL },
	{ "features", "features", NULL },
	{ "acl/id", "acls", NULL },
};

/* Takes the parts of "prefix" off a path. False: it does not begin with them. */
static bool take_path_prefix(const char **path, const char *prefix)
{
	const char *rest = *path;

	while (*prefix)
		if (kmeta_bytes_compare(next_path_part(&prefix), next_path_part(&rest)) != 0)
			return false;
	*path = rest;
	return true;
}

/* The shell shows these fields as files below their entity. */
static bool is_shell_field(struct kmeta_bytes part)
{
	return bytes_are(part, "name") || bytes_are(part, "id") || bytes_are(part, "data") ||
	       bytes_are(part, "registration") || bytes_are(part, "isFenced");
}

static void put_branch(struct kmeta_buffer *out, const struct branch *branch, const char *rest)
{
	const bool has_fields = !strcmp(branch->own, "topics") || !strcmp(branch->own, "brokers");
	struct kmeta_bytes part;

	buffer_text(out, branch->own);
	for (bool is_name = true; (part = next_path_part(&rest)).size; is_name = false) {
		if (!is_name && has_fields && is_shell_field(part))
			return;
		buffer_char(out, '/');
		if (is_name && branch->put)
			branch->put(out, part, &rest);
		else
			buffer_add(out, part.data, part.size);
	}
}

/* A topic may be called image, but only numbers follow its name. */
bool shell_path_is(const char *word)
{
	static const char root[] = "image/";

	return *word == '/' || (!strncmp(word, root, strlen(root)) && word[strlen(root)] >= 'a');
}

bool shell_path_follows_command(const char *const *words, size_t count)
{
	return count > 1 && shell_path_is(words[1]) &&
	       (!strcmp(*words, "ls") || !strcmp(*words, "cat") || !strcmp(*words, "find") ||
	        !strcmp(*words, "tree"));
}

enum kmeta_status shell_path_put(struct kmeta_buffer *out, const char *word,
                                 struct kmeta_finding *why)
{
	const char *rest = word;

	for (size_t i = 0; i < sizeof(branches) / sizeof(branches[0]); i++)
		if (take_path_prefix(&rest, branches[i].shell)) {
			put_branch(out, &branches[i], rest);
			return KMETA_OK;
		}
	if (!take_path_prefix(&rest, "image") && strcmp(word, "/") != 0)
		return finding_set(why, KMETA_BAD_ARGUMENT, "unknown entity kind '%s'", word);
	if (next_path_part(&rest).size)
		return finding_set(
			why, KMETA_BAD_ARGUMENT,
			"'%s' is not an entity: run kmeta image without a path to see the "
			"offset, epoch, time and entity counts",
			word);
	buffer_char(out, '*');
	return KMETA_OK;
}
