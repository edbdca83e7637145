# SPDX-License-Identifier: Apache-2.0
# reuse.mk: REUSE=DIRECTORY takes the objects that WITHOUT, ONE and STATIC do not change from that build, which must be
# up to date. The Makefile includes it.

# tools/lint checks that no header tests these macros. ONE also renames the main() of each command.
OTHER_BUILD := $(filter-out $(abspath $(OUT)),$(abspath $(REUSE)))
ifdef OTHER_BUILD
INVARIANT := $(shell grep -rLE --include='*.c' 'KMETA_(WITH_|ONE|STATIC)' $(ROOMS:%=libkmeta/%) cmd/*/)
$(INVARIANT:%.c=$(OUT)/%.o): $(OUT)/%.o: $(REUSE)/%.o $(OUT)/flags
	@mkdir -p $(@D) && cp $< $@
endif
