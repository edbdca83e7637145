# SPDX-License-Identifier: Apache-2.0
# lint.mk: the checks of tools/lint that concern one file each. build/lint/CHECK/FILE.ok records that the file has
# passed, so it is checked again only if it, its headers, the linter or the linter's configuration has changed.

# linter NAME: prerequisites for every check with that program.
linter = tools/lint.mk $(shell command -v $(1))

# check COMMAND: the stamp has the time at which the check began, since the file may be edited meanwhile.
check = @mkdir -p $(@D) && touch $@.new && $(1) && mv $@.new $@

DEPEND  = -MP -MT $@ -MF $@.d
HEADER := -Wall -Wextra -Werror -Ilibkmeta -fsyntax-only

build/lint/format/%.ok: % .clang-format $(call linter,clang-format-22)
	$(call check,clang-format-22 --dry-run -Werror $<)

build/lint/shell/%.ok: % $(wildcard .shellcheckrc) $(call linter,shellcheck)
	$(call check,shellcheck --severity=warning $(if $(filter completions/%,$<),-s bash) $<)

build/lint/header/%.ok: % $(call linter,$(CC))
	$(call check,$(CC) $(STANDARD) -D_GNU_SOURCE $(HEADER) -MMD $(DEPEND) -x c $<)

# Programs in an older standard include these.
build/lint/public/%.ok: % $(call linter,$(CC)) $(call linter,$(CLANG))
	$(call check,$(CC) -std=c17 -Wpedantic $(HEADER) -MMD $(DEPEND) -x c $< && $(CLANG) -std=c++17 -Wpedantic $(HEADER) -x c++ $<)

build/lint/tidy/%.ok: % .clang-tidy tools/lint-exempt.txt $(call linter,clang-tidy-22)
	$(call check,$(CC) $(STANDARD) -MM $(DEPEND) -Ilibkmeta $(DEFINES) $< && clang-tidy-22 --quiet --header-filter='($(TIDY_HEADERS))$$' $< -- \
	    $(STANDARD) -fno-caret-diagnostics -Ilibkmeta $(DEFINES))

-include $(wildcard $(MAKECMDGOALS:=.d))
