# SPDX-License-Identifier: Apache-2.0
# compiler.mk: chooses the compiler, and the hardening that its target takes. The Makefile includes it.

STANDARD := -std=c23
# For the builds that need Clang, and for other architectures.
CLANG    := clang-22

# Without a CC of the user, take any compiler that is new enough. So sudo make install finds the one of make demo.
IS_CC_GIVEN := $(filter-out default,$(origin CC))
COMPILER    := $(shell tools/compiler $(if $(IS_CC_GIVEN),'$(subst ','\'',$(CC))'))
CC          := $(or $(COMPILER),$(CC))

COMPILER_PACKAGE := $(if $(MACOS),llvm,$(CLANG))
OLD_COMPILER     := kmeta needs GCC 16 or Clang 22$(if $(IS_CC_GIVEN), (CC=$(CC) is neither; leave CC unset)): \
                    $(if $(MACOS),run brew install $(COMPILER_PACKAGE),make demo installs $(COMPILER_PACKAGE) with apt)

# ---- Hardening: kmeta reads foreign archives and network bytes as the Kafka user ----

# What the compiler defines with the user's flags shows the target, -O, and a level of fortification that is set already.
PREDEFINED := $(shell $(CC) $(CPPFLAGS) $(CFLAGS) -dM -E -x c /dev/null 2>/dev/null | cut -d ' ' -f 2)
defines     = $(filter $(1),$(PREDEFINED))

# The checked functions of the C library need the optimizer, and bypass those of the sanitizers.
CAN_FORTIFY := $(if $(findstring -fsanitize,$(SANITIZERS) $(CC) $(CFLAGS))$(call defines,_FORTIFY_SOURCE),,$(call defines,__OPTIMIZE__))

# The C library of WebAssembly has neither checked functions nor a stack protector.
HARDENING := -fstrict-flex-arrays=3 \
             $(if $(call defines,__wasm__),,-fstack-protector-strong $(if $(CAN_FORTIFY),-D_FORTIFY_SOURCE=3)) \
             $(if $(call defines,__linux__),-fstack-clash-protection) $(if $(call defines,__x86_64__),-fcf-protection)
HARDENED_LINK := $(if $(call defines,__ELF__),-Wl$(comma)-z$(comma)relro$(comma)-z$(comma)now)
