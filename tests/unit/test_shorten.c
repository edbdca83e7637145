/* SPDX-License-Identifier: Apache-2.0 */
/* test_shorten.c: long names are found in lines, and stay different when they are shortened. */
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>

#include <criterion/criterion.h>

#include "../../cmd/browse/term/find_names.h"
#include "../../cmd/browse/term/grid.h"
#include "../../cmd/browse/term/shorten.h"
#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "sweep.h"

enum { SCREENS = 1000, NAMES = 24, WORDS = 14, TEXT = 1024 };

struct text {
	char at[TEXT];
};

static void append(struct text *text, struct kmeta_bytes more)
{
	const size_t size = strlen(text->at);

	snprintf(text->at + size, TEXT - size, "%.*s", BYTES_ARGS(more));
}

static struct text shortened(struct name_list screen, size_t n, int room)
{
	const struct short_name s = shorten_name(screen.at[n], room, screen);
	struct text text = { "" }, number = { "" };
	size_t from = 0;

	if (s.number)
		snprintf(number.at, TEXT, NAME_NUMBER_FORMAT, s.number);
	for (size_t i = 0; i < s.count; from = s.gaps[i++].end) {
		cr_assert(from < s.gaps[i].from && s.gaps[i].from < s.gaps[i].end &&
		          s.gaps[i].end < s.name.size);
		append(&text, bytes_at(s.name.data + from, s.gaps[i].from - from));
		append(&text, bytes_of("…"));
		append(&text, bytes_of(number.at));
	}
	append(&text, bytes_at(s.name.data + from, s.name.size - from));
	return text;
}

static size_t draw(uint64_t *state, size_t below)
{
	*state = *state * 6364136223846793005u + 1442695040888963407u;
	return (size_t)(*state >> 33) % below;
}

/* The names of a family have the same words, except for a few. */
static struct text draw_name(uint64_t family, uint64_t *state)
{
	static const char *const words[] = { "a",
		                             "",
		                             "a-",
		                             "v1.",
		                             "v2.",
		                             "orders_",
		                             "日本語",
		                             "é",
		                             "è",
		                             "0000000003-",
		                             "0000000017-",
		                             "OU=Staging,",
		                             "PartitionMetricSamples" };
	const size_t known = 2 + draw(&family, COUNT(words) - 1);
	struct text name = { "x" };

	for (size_t i = 0; i < WORDS; i++) {
		const size_t usual = draw(&family, known);

		append(&name, bytes_of(words[draw(state, 8) ? usual : draw(state, known)]));
	}
	return name;
}

static void check_screen(uint64_t seed)
{
	struct text whole[NAMES], shown[NAMES];
	struct kmeta_bytes names[NAMES];
	uint64_t state = ~seed;
	const size_t least = SHORTEST_NAME + draw(&state, 30);

	for (size_t n = 0; n < NAMES; n++) {
		whole[n] = draw_name(seed, &state);
		names[n] = bytes_of(whole[n].at);
	}
	for (size_t n = 0; n < NAMES; n++) {
		const int room = (int)(least + draw(&state, 3));
		bool holds;

		shown[n] = shortened((struct name_list){ names, NAMES }, n, room);
		holds = grid_text_width(bytes_of(shown[n].at)) <= room &&
		        utf8_is_valid(bytes_of(shown[n].at)) &&
		        bytes_are(names[n], shown[n].at) == (grid_text_width(names[n]) <= room);
		for (size_t other = 0; other < n; other++)
			holds &= strcmp(shown[n].at, shown[other].at) != 0 ||
			         bytes_equal(names[n], names[other]);
		cr_assert(holds, "screen %llu: %s is %s in %d columns", (unsigned long long)seed,
		          whole[n].at, shown[n].at, room);
	}
}

Test(shorten, names_fit_and_never_look_alike)
{
	const char *seed = getenv("SEED");

	cr_assert(setlocale(LC_CTYPE, "C.UTF-8"));
	for (uint64_t n = 0; n < SCREENS; n += (uint64_t)sweep_step())
		check_screen((seed ? strtoull(seed, NULL, 10) : 1) * SCREENS + n);
}

static void expect_first(const char *first, const char *second, int room, const char *expected)
{
	const struct kmeta_bytes names[] = { bytes_of(first), bytes_of(second) };
	const struct text shown = shortened((struct name_list){ names, COUNT(names) }, 0, room);

	cr_expect_str_eq(shown.at, expected, "%s", shown.at);
}

Test(shorten, gaps_are_between_words_and_differences_stay)
{
	const char *name = "cdc.prod.eu-central.postgres-shard_01.public,orders";

	expect_first("__KafkaCruiseControlPartitionMetricSamples", "other", 21,
	             "__KafkaCrui…icSamples");
	expect_first(name, "other", 24, "cdc.prod…public,orders");
	expect_first(name, "cdc.prod.eu-central.postgres-shard_02.public,orders", 24,
	             "cdc.prod…shard_01…orders");
}

Test(shorten, a_name_without_a_visible_difference_gets_a_number)
{
	expect_first("aaaaaaaaaaaaaaaaaaaaaaaaa", "aaaaaaaaaaaaaaaaaaaaaaaa", 12, "aaaa…#2…aaaa");
}

#define LONG "application-KSTREAM-AGGREGATE-0000000003-changelog"

Test(shorten, names_are_found_but_no_keys_values_or_files)
{
	static const char *const lines[][2] = {
		{ "\x1b[1m" LONG "/3\x1b[0m isr=[1]", LONG },
		{ "configs/topic/" LONG "/retention.ms  value=1", LONG },
		{ "topic " LONG ": created", LONG },
		{ "User:CN=" LONG ",OU=a allow", "User:CN=" LONG ",OU=a" },
		{ "\"User:CN=a \\\" " LONG "\" deny", "\"User:CN=a \\\" " LONG "\"" },
		{ "entity=[user:a/" LONG "@B] key=c", "user:a/" LONG "@B" },
		{ "quotas/client-id:a,user:" LONG "/producer_byte_rate", "client-id:a,user:" LONG },
		{ "topic/a/follower.replication.throttled.replicas  value=" LONG, "" },
		{ "broker/1/listener.name.internal.ssl.keystore.password", "" },
		{ "\x1b[2mkey=\x1b[0m" LONG " " LONG "=1", "" },
		{ "topic/a/" LONG "  super.users=User:a;User:" LONG, "" },
		{ "key " LONG " -> " LONG, "" },
		{ "00000000000000000633-0000000001.checkpoint \x1b", "" },
	};

	for (size_t i = 0; i < COUNT(lines); i++) {
		const struct line_names found = find_long_names(bytes_of(lines[i][0]));

		cr_expect(found.count ? found.count == 1 && bytes_are(found.at[0], lines[i][1])
		                      : !*lines[i][1],
		          "%s", lines[i][0]);
	}
}
