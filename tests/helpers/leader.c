/* SPDX-License-Identifier: Apache-2.0 */
/* leader.c: prints the public members of a live quorum, before and after it has found its leader. */
#include <kmeta.h>
#include <stdio.h>

int main(int argc, char **argv)
{
	struct kmeta_quorum *quorum;
	struct kmeta_checkpoint_id from;
	struct kmeta_finding why;
	enum kmeta_status status;

	if (argc != 2 || kmeta_quorum_open(&quorum, argv[1], NULL, &why) != KMETA_OK)
		return 2;
	printf("%d %d %d\n", quorum->leader, quorum->leader_epoch, quorum->kraft_version);
	status = kmeta_quorum_begin(quorum, false, &from, &why);
	printf("%d %d %d\n", quorum->leader, quorum->leader_epoch, quorum->kraft_version);
	kmeta_quorum_close(quorum);
	return status != KMETA_OK;
}
