# SPDX-License-Identifier: Apache-2.0
# macos.mk: what differs on macOS. The Makefile includes it.
#
# macOS gets only the commands, and takes its libraries from Homebrew: its own ncurses lacks the mouse wheel.

MACOS    := $(filter Darwin,$(shell uname -s))
FORMULAE := llvm pkgconf zlib isa-l jansson nettle snappy lz4 zstd libarchive openssl@3 krb5 sqlite ncurses pcre2

ifdef MACOS
KEGS    := $(shell brew --prefix 2>/dev/null)/opt
MISSING := $(strip $(foreach formula,$(FORMULAE),$(if $(wildcard $(KEGS)/$(formula)),,$(formula))))
NEEDS   := $(MISSING) from Homebrew; run: brew install $(FORMULAE)

# Homebrew keeps the libraries that macOS also has out of the search paths.
override PKG_CONFIG := env PKG_CONFIG_PATH='$(PKG_CONFIG_PATH)$(subst $() :,:,$(FORMULAE:%=:$(KEGS)/%/lib/pkgconfig))' $(PKG_CONFIG)

# Its snappy has no pkg-config file.
modules_snappy :=
override CPPFLAGS += -I$(KEGS)/snappy/include
override LDLIBS += $(if $(call with,snappy),-L$(KEGS)/snappy/lib -lsnappy)

# The commands load libarchive on demand.
override LDFLAGS += -Wl,-rpath,$(KEGS)/libarchive/lib
endif
