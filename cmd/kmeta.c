/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta.c: kmeta NAME runs kmeta-NAME, like git. Built with ONE=1, it has the commands inside, and
 * also answers to links with their names.
 */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "common/options/tables.h"
#include "common/output/pager.h"
#include "common/sibling.h"
#include "common/version.h"
#include "core/base/near.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/select/shell_path.h"
#include "kmeta/pages.h"

enum { EXIT_CLEAN = 0, EXIT_TROUBLE = 2 };

static const struct {
	const char *task; /* the heading of this command and the next ones; may be NULL */
	const char *name, *about;
} commands[] = {
	{ "Main commands", "dump", "print the records as text, as JSON, or like kafka-dump-log" },
	{ NULL, "diff", "compare two snapshots, points in time, nodes or clusters" },
	{ NULL, "browse", "explore the log and the cluster state in a terminal UI" },
	{ NULL, "verify", "check that the log is valid and that Kafka can start" },
	{ "Diagnose problems", "info",
	  "diagnose a node or a quorum, and print the steps to fix it" },
	{ NULL, "report", "build a timeline of an incident, as text or HTML" },
	{ "Query the cluster", "image",
	  "show the cluster state, its problems, or whether a restart is safe" },
	{ NULL, "history", "list the changes to a topic, config, broker or active controller" },
	{ NULL, "sql", "run SQL queries on the records, the state and its history" },
	{ NULL, "stat", "show which record types, topics and brokers use the most space" },
	{ "Back up and share", "fetch", "back up the log of a running quorum, or show its status" },
	{ NULL, "redact", "copy a log with its names and secrets replaced, for sharing" },
	{ "Repair and recover", "salvage",
	  "rebuild a valid log from corrupt copies on several nodes" },
	{ NULL, "recover", "rebuild a lost quorum, or restore a backup or an earlier state" },
	{ NULL, "collect", "archive one node's recovery data as a tar file" },
};

/* What people type first. These run nothing: a command that writes must be asked for by its name. */
static const struct {
	const char *word, *hint;
} usual_words[] = {
	{ "restore", "use kmeta recover to restore a backup or an earlier state" },
	{ "repair",
	  "use kmeta salvage to repair a corrupt log; run 'kmeta DIR...' first to see if that is "
	  "needed" },
	{ "backup", "use kmeta fetch to back up the log of a running quorum" },
	{ "snapshot", "use kmeta recover to write a snapshot, or kmeta snapshots to list them" },
	{ "checkpoints", "use kmeta snapshots to list the snapshots in a directory" },
	{ "quorum",
	  "use 'kmeta DIR...' with the directories of all controllers, or 'kmeta HOST:PORT'" },
	{ "status", "use 'kmeta DIR...' or 'kmeta HOST:PORT'" },
	{ "check", "use kmeta verify to check a log" },
	{ "fsck", "use kmeta verify to check a log, or kmeta salvage to repair one" },
};

/* The build lists the commands that are inside, and renames the main() of each. */
#ifndef BUILT_IN
#define BUILT_IN(X)
#endif

#define DECLARE(name) int main_of_##name(int argc, char **argv);
#define ROW(name)     { #name, main_of_##name },

BUILT_IN(DECLARE)

static const struct {
	const char *name; /* NULL after the last */
	int (*main)(int argc, char **argv);
} built_in[] = { BUILT_IN(ROW){ 0 } };

/* Returns only if the command is not inside. */
static void become_built_in(const char *name, int argc, char **argv)
{
	for (size_t i = 0; built_in[i].name; i++)
		if (!strcmp(name, built_in[i].name))
			exit(built_in[i].main(argc, argv));
}

/* Accepts "kmeta-dump" for "dump", since the manuals have the full names. */
static const char *short_name(const char *name)
{
	static const char prefix[] = "kmeta-";

	return strncmp(name, prefix, sizeof(prefix) - 1) ? name : name + sizeof(prefix) - 1;
}

/* Runs a command under the name that the user typed. Returns only if there is no such command. */
static void become_command(const char *name, const char *typed, int argc, char **argv)
{
	char *const first = argv[0];
	char title[NAME_MAX];

	snprintf(title, sizeof(title), "%s%s", short_name(typed) == typed ? SIBLING_TYPED : "",
	         typed);
	argv[0] = title;
	become_built_in(name, argc, argv);
	sibling_become(name, argv);
	argv[0] = first;
}

/* NULL: no table has this name. */
static const char *option_of_table(const char *name)
{
	for (size_t i = 0; i < NAMED_TABLES; i++)
		if (!strcmp(name, named_tables[i].name))
			return named_tables[i].option;
	return NULL;
}

/* Returns only if there is no such table. The options of the user come later, so they win. */
static void become_table(const char *name, int argc, char **argv)
{
	const char *const first[] = { argv[0], "--output=table", "--names", option_of_table(name) };
	enum { FIRST = sizeof(first) / sizeof(first[0]) };
	char **words = first[FIRST - 1] ? calloc((size_t)argc + FIRST, sizeof(*words)) : NULL;

	if (!words)
		return;
	memcpy(words, first, sizeof(first));
	memcpy(words + FIRST, argv + 1, (size_t)(argc - 1) * sizeof(*words));
	become_command("image", name, argc - 1 + FIRST, words);
	free(words);
}

static int list_commands(FILE *to)
{
	fputs("usage: kmeta COMMAND [ARGUMENT...]\n", to);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (commands[i].task)
			fprintf(to, "\n%s:\n", commands[i].task);
		fprintf(to, "  %-10s%s\n", commands[i].name, commands[i].about);
	}
	fputs("\n"
	      "Tables (kmeta TABLE DIR[@POINT] [NAME...]):\n"
	      " ",
	      to);
	for (size_t i = 0; i < NAMED_TABLES; i++)
		fprintf(to, "%s %s", i == (NAMED_TABLES + 1) / 2 ? "\n " : "",
		        named_tables[i].name);
	fputs("\n\n"
	      "Guides (kmeta help GUIDE):\n"
	      " ",
	      to);
	for (struct help_page page = help_first_guide(); *page.name; page = help_next_page(page))
		fprintf(to, " %s", page.name);
	fputs("\n\n"
	      "kmeta DIR... | HOST:PORT   finds problems and suggests fixes\n"
	      "kmeta server.log           shows why Kafka stopped\n"
	      "kmeta --explain 'ERROR'    explains a Kafka error message\n"
	      "kmeta COMMAND -h           shows common options and examples; --help shows all\n"
	      "kmeta help COMMAND         shows the manual; also kmeta, kmeta.7, libkmeta\n",
	      to);
	return fflush(to) == 0 && to == stdout ? EXIT_CLEAN : EXIT_TROUBLE;
}

static int refuse_command(const char *name)
{
	struct kmeta_buffer hint = { 0 };
	struct near near;

	for (size_t i = 0; i < sizeof(usual_words) / sizeof(usual_words[0]); i++)
		if (!strcmp(name, usual_words[i].word)) {
			fprintf(stderr, "kmeta: unknown command '%s': %s\n", name,
			        usual_words[i].hint);
			return EXIT_TROUBLE;
		}
	near_begin(&near, name, strlen(name));
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		if (!strcmp(name, commands[i].name)) {
			sibling_require(name);
			fprintf(stderr,
			        "kmeta: kmeta-%s is not installed; a required library may have "
			        "been missing at build time\n",
			        name);
			return EXIT_TROUBLE;
		}
		near_add(&near, commands[i].name, strlen(commands[i].name));
	}
	for (size_t i = 0; i < NAMED_TABLES; i++)
		near_add(&near, named_tables[i].name, strlen(named_tables[i].name));
	quote_terminal(&hint, bytes_of(name));
	buffer_char(&hint, '\'');
	near_put(&near, &hint);
	fprintf(stderr, "kmeta: unknown command '%.*s (see kmeta help)\n", (int)hint.size,
	        hint.at ? hint.at : "");
	kmeta_buffer_release(&hint);
	return EXIT_TROUBLE;
}

static int show_help_page(const char *text)
{
	struct pager pager = { 0 };
	bool is_written;

	signal(SIGPIPE, SIG_IGN);
	if (isatty(STDOUT_FILENO))
		pager_choose(&pager, false);
	/* Without a pager the terminal gets the text itself. */
	if (pager.command)
		pager_start(&pager, "kmeta");
	fputs(text, stdout);
	is_written = (fflush(stdout) == 0 && !ferror(stdout)) || errno == EPIPE;
	if (pager.running)
		pager_finish(&pager);
	return is_written ? EXIT_CLEAN : EXIT_TROUBLE;
}

/* Returns the text of the page with that name, or nullptr. */
static const char *find_help_page(struct help_page page, const char *name)
{
	while (*page.name && strcmp(name, page.name) != 0)
		page = help_next_page(page);
	return *page.name ? page.text : nullptr;
}

/* Takes "dump", "kmeta", "kmeta.7" or "libkmeta". nullptr: there is no such manual. */
static const char *find_manual(const char *name)
{
	static const char *const forms[][2] = {
		{ "kmeta-", ".1" }, { "", ".1" }, { "", ".3" }, { "", "" }
	};
	const char *text = nullptr;
	char file[NAME_MAX];

	for (size_t i = 0; !text && i < sizeof(forms) / sizeof(forms[0]); i++) {
		snprintf(file, sizeof(file), "%s%s%s", forms[i][0], name, forms[i][1]);
		text = find_help_page(help_first_manual(), file);
	}
	return text;
}

/* On a terminal, man shows the page of a command better, if both are installed. */
static int help_command(const char *name)
{
	static const char *const pages[] = { "../share/man/man1/kmeta-%s.1",
		                             "../share/man/man1/kmeta-%s.1.gz",
		                             "../../man/kmeta-%s.1" };
	const char *guide = find_help_page(help_first_guide(), name), *manual = find_manual(name);
	char program[] = "kmeta", option[] = "--help";
	char *with_help[] = { program, option, NULL };
	char path[PATH_MAX];

	if (guide)
		return show_help_page(guide);
	become_table(name, 2, with_help);
	for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++)
		if (isatty(STDOUT_FILENO) && sibling_find(path, pages[i], name, R_OK))
			execlp("man", "man", path, NULL);
	if (manual)
		return show_help_page(manual);
	become_command(name, name, 2, with_help);
	return refuse_command(name);
}

/* Returns only if the program was not called by the name of a command that is inside. */
static void answer_to_link(int argc, char **argv)
{
	const char *repeated = getenv(SIBLING_REPEATED);
	char name[NAME_MAX];

	snprintf(name, sizeof(name), "%s", repeated ? repeated : port_basename(argv[0]));
	unsetenv(SIBLING_REPEATED);
	become_built_in(short_name(name), argc, argv);
}

/* Anything else is more likely a misspelled command. */
static bool is_for_info(const char *word)
{
	return *word == '-' || strpbrk(word, "/:") || access(word, F_OK) == 0;
}

/* As in: kafka-metadata-shell --snapshot FILE ls /image/topics */
static bool is_for_shell(int argc, char **argv)
{
	for (int i = 2; i < argc && *argv[1] == '-'; i++)
		if (shell_path_follows_command((const char *const *)argv + i, (size_t)(argc - i)))
			return true;
	return false;
}

int main(int argc, char **argv)
{
	const char *name = argc > 1 ? short_name(argv[1]) : NULL;

	if (argc > 0)
		answer_to_link(argc, argv);
	if (!name)
		return list_commands(stderr);
	if (!strcmp(name, "help") || !strcmp(name, "--help") || !strcmp(name, "-h"))
		return argc > 2 ? help_command(short_name(argv[2])) : list_commands(stdout);
	if (!strcmp(name, "--version") || !strcmp(name, "-V")) {
		version_print("kmeta");
		return fflush(stdout) == 0 ? EXIT_CLEAN : EXIT_TROUBLE;
	}
	become_table(name, argc - 1, argv + 1);
	become_command(name, argv[1], argc - 1, argv + 1);
	if (!strncmp(name, "--explain", strlen("--explain")))
		become_command("verify", "verify", argc, argv);
	if (is_for_shell(argc, argv))
		become_command("image", "image", argc, argv);
	if (is_for_info(argv[1]))
		become_command("info", "info", argc, argv);
	return refuse_command(name);
}
