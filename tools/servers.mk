# SPDX-License-Identifier: Apache-2.0
# servers.mk: the targets that test kmeta against Kafka's own classes and servers. They need root or sudo, for
# network namespaces.

# The drills run on RELEASES, some only on the newest of them. A few also go back to OLDER_RELEASES, such as
# 3.6.2 3.7.2 4.0.2 4.2.1.
RELEASES       ?= 4.4.0 3.9.2
OLDER_RELEASES ?=
# Each random drill has so many trials, which SEED chooses.
TRIALS         ?= 10
# Drills spend most of their time waiting, so JOBS of them run at once, as long as they have at most JVMS servers
# together. Each server and each job needs about 400 MiB.
JVMS           ?= $(shell echo $$((7 * $$(nproc))))
JOBS           ?= $(shell echo $$((3 * $$(nproc) + 1)))
# An expression for pytest's -k, such as 'hold and 3.9'.
DRILLS         ?=
# A directory for the disks and outputs from which testdata is made.
KEEP           ?=

# No server outlives its namespace of processes, and no job sees the locks of another's servers.
UNSHARE  := unshare --net --pid --kill-child --mount-proc
# After sudo, the cache is still that of the user.
SANDBOXED = $(if $(filter 0,$(shell id -u)),,sudo) $(UNSHARE) \
            env PATH="$$PATH:/usr/sbin" XDG_CACHE_HOME="$${XDG_CACHE_HOME:-$$HOME/.cache}" PYTHONPATH='$(CURDIR)/tests' \
            KMETA_BIN='$(abspath $(OUT))' KEEP='$(abspath $(KEEP))' RELEASES='$(RELEASES)' OLDER_RELEASES='$(OLDER_RELEASES)' \
            SEED=$(SEED) TRIALS=$(TRIALS) PYTHONDONTWRITEBYTECODE=1
# Make exports a JVMS from its command line, but only the drills have a directory for the locks of that limit.
SPEED_UP   = $(SANDBOXED) JVMS= build/servers/bin/python -m kit.speed_up $(RELEASES)
RUN_DRILLS = $(SANDBOXED) JVMS=$(JVMS) build/servers/bin/python -m pytest -p no:cacheprovider -v -rfEs --tb=short --instafail --timeout=1500 --durations=10 \
             --dist=load --tx='$(JOBS)*popen//python=$(UNSHARE) build/servers/bin/python' --maxschedchunk=1 -k '$(DRILLS)'

define prepare_drills
	@tools/setup servers
	@tools/kafka-jars $(RELEASES) $(OLDER_RELEASES) >/dev/null
	$(AGAIN) commands
endef

check-cluster: RELEASES := $(lastword $(sort $(RELEASES)))
check-cluster: JOBS = 1
check-cluster:  ## test dump, diff, verify, the tables and a recovery on one real cluster
	$(prepare_drills)
	@$(RUN_DRILLS) tests/servers/test_cluster.py

OF_STARTS    := tests/servers/test_starts.py tests/servers/test_disks.py
OF_ELECTIONS := tests/servers/test_elections.py

check-servers:  ## run the DRILLS (all) on real servers of RELEASES
	$(prepare_drills)
	$(AGAIN) static
	@$(SPEED_UP)
	@$(RUN_DRILLS) tests/servers $(addprefix --ignore=,$(OF_STARTS) $(OF_ELECTIONS))

check-starts: OLDER_RELEASES = 3.6.2 3.7.2 3.8.1 4.0.2 4.1.2 4.2.1 4.3.1
check-starts: TRIALS = 2500
check-starts:  ## compare the verdicts on a start with Kafka's, in TRIALS (2500) changed logs and on odd disks
	$(prepare_drills)
	@$(RUN_DRILLS) $(OF_STARTS)

check-elections: TRIALS = 60
check-elections:  ## compare what kmeta says of an election with real ones, in TRIALS (60) quorums
	$(prepare_drills)
	@$(SPEED_UP)
	@$(RUN_DRILLS) $(OF_ELECTIONS)

.PHONY: check-cluster check-servers check-starts check-elections
