/* SPDX-License-Identifier: Apache-2.0 */
/* digest.c: computes the digest of a state in several threads. */
#include "cluster/state/digest.h"

#include <string.h>

#include "cluster/state/image.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/sha.h"
#include "core/base/threads.h"
#include "core/record/kind.h"

/* WORTH_A_SHARE: start a thread only for at least so many entities. */
enum { MOST_SHARES = 8, WORTH_A_SHARE = 500 };

/* The part of the sum that one thread computes. */
struct share {
	const struct kmeta_image *image;
	size_t number, count; /* every count-th entity, from this number on */
	struct thread thread;
	bool threaded;
	uint8_t sum[SHA256_DIGEST_SIZE];
	enum kmeta_status status;
	struct kmeta_finding why;
};

/* Adds a number of 32 bytes, big-endian, modulo 2^256. */
static void add_digest(uint8_t sum[SHA256_DIGEST_SIZE], const uint8_t digest[SHA256_DIGEST_SIZE])
{
	unsigned carry = 0;

	for (size_t i = SHA256_DIGEST_SIZE; i-- > 0;) {
		carry += (unsigned)sum[i] + digest[i];
		sum[i] = (uint8_t)carry;
		carry >>= 8;
	}
}

static void hash_line(const struct kmeta_buffer *line, uint8_t digest[SHA256_DIGEST_SIZE])
{
	struct sha256_ctx sha;

	sha256_init(&sha);
	sha256_update(&sha, line->size, (const uint8_t *)line->at);
	SHA_FINISH(sha256, &sha, digest);
}

static void *add_share(void *argument)
{
	struct share *s = argument;
	struct kmeta_buffer line = { 0 };
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;

	s->status =
		walk_open_share(&walk, s->image, s->number, s->count, KMETA_WALK_NEWEST, &s->why);
	while (s->status == KMETA_OK &&
	       (s->status = kmeta_walk_next(walk, &entity, &s->why)) == KMETA_OK) {
		uint8_t digest[SHA256_DIGEST_SIZE];

		if (kinds[entity.kind].control)
			continue;
		line.size = 0;
		kmeta_entity_json(&line, &entity, KMETA_SHOW_SECRETS);
		if (line.failed) {
			s->status = finding_memory(&s->why);
			break;
		}
		hash_line(&line, digest);
		add_digest(s->sum, digest);
	}
	kmeta_walk_close(walk);
	kmeta_buffer_release(&line);
	return NULL;
}

static size_t shares_of(const struct kmeta_image *image)
{
	const size_t processors = port_processors();
	const size_t worth =
		1 + (image->items.count + image->counts[KMETA_PARTITION]) / WORTH_A_SHARE;
	const size_t most = processors < MOST_SHARES ? processors : MOST_SHARES;

	return worth < most ? worth : most;
}

enum kmeta_status digest_state(const struct kmeta_image *image, uint8_t hash[32],
                               struct kmeta_finding *why)
{
	struct share shares[MOST_SHARES];
	const size_t count = shares_of(image);
	enum kmeta_status status = KMETA_OK;
	uint8_t sum[SHA256_DIGEST_SIZE] = { 0 };

	for (size_t i = 0; i < count; i++) {
		struct share *s = &shares[i];

		*s = (struct share){ .image = image, .number = i, .count = count };
		/*
		 * This thread computes the last share, and those for which no thread could be
		 * started.
		 */
		s->threaded = i + 1 < count && thread_start(&s->thread, add_share, s);
		if (!s->threaded)
			add_share(s);
	}
	for (size_t i = 0; i < count; i++) {
		if (shares[i].threaded)
			thread_join(&shares[i].thread);
		if (shares[i].status != KMETA_END && status == KMETA_OK) {
			status = shares[i].status;
			*why = shares[i].why;
		}
		add_digest(sum, shares[i].sum);
	}
	if (status == KMETA_OK)
		memcpy(hash, sum, sizeof(sum));
	return status;
}
