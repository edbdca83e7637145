/* SPDX-License-Identifier: Apache-2.0 */
/* equality.c: the public calls that could call two states equal, which skipped records forbid. */
#include "cluster/changes/diff.h"
#include "cluster/state/digest.h"
#include "cluster/state/image.h"
#include "core/base/finding.h"

struct relay {
	kmeta_change_seen *seen;
	void *context;
	bool differs;
};

static bool relay_change(void *context, const struct kmeta_change *change)
{
	struct relay *relay = context;

	relay->differs = true;
	return relay->seen(relay->context, change);
}

static enum kmeta_status refuse_equality(struct kmeta_finding *why)
{
	return finding_refuse(
		why, KMETA_UNKNOWN_RECORD, NULL,
		"cannot tell whether states are equal: a state lacks records that could not be decoded");
}

enum kmeta_status kmeta_diff(const struct kmeta_image *before, const struct kmeta_image *after,
                             kmeta_change_seen *seen, void *context, struct kmeta_finding *why)
{
	struct relay relay = { seen, context, false };

	if (diff_states(before, after, relay_change, &relay, why) != KMETA_OK)
		return KMETA_FAILED;
	return !relay.differs && (before->has_skipped || after->has_skipped) ? refuse_equality(why)
	                                                                     : KMETA_OK;
}

enum kmeta_status kmeta_image_hash(const struct kmeta_image *image, uint8_t hash[32],
                                   struct kmeta_finding *why)
{
	return image->has_skipped ? refuse_equality(why) : digest_state(image, hash, why);
}
