# SPDX-License-Identifier: Apache-2.0
# static.mk: what differs with STATIC=1, which "make static" sets. The Makefile includes it.
#
# A static build uses libisal.a from tools/static-isal, and has no Kerberos: Debian has only a shared library.
# For another ARCH, Clang compiles, since Debian's cross compiler is too old. Its linker and libraries are used.
# An empty STATIC_SSL links Debian's OpenSSL, which is larger, but need not be compiled.

ARCH        := $(shell uname -m)
STATIC_ISAL := build/isal-$(ARCH)
STATIC_SSL  := build/openssl-$(ARCH)

ifdef STATIC
OUT := build/static-$(ARCH)
ONE := 1
override PKG_CONFIG := env PKG_CONFIG_LIBDIR=$(STATIC_ISAL):/usr/lib/$(ARCH)-linux-gnu/pkgconfig $(PKG_CONFIG) --static
override WITHOUT += sasl
ifneq ($(ARCH),$(shell uname -m))
CC = $(CLANG) --target=$(ARCH)-linux-gnu
endif

DEFINES += -DKMETA_STATIC -ffunction-sections -fdata-sections -ffile-prefix-map=$(CURDIR)=.

# The binary reads untrusted input, so it is position-independent, at some cost in startup time.
# Packed relocations need a C library that knows them, and Debian 12 has a linker for those of x86 only.
STATIC_LINK := -static-pie $(STATIC_SSL:%=-L%) -Wl,--gc-sections,-T,packaging/static.ld \
               $(shell [ $(ARCH) = x86_64 ] && grep -qsw DT_RELR /usr/include/elf.h && echo -Wl,-z,pack-relative-relocs)

# libarchive needs neither ACLs nor XML to read tar and zip. Snappy is C++.
STATIC_LIBS = $(filter-out -lacl -lxml2,$(call flags_of,--libs,archive snappy)) -lstdc++

$(OUT)/kmeta: packaging/static.ld $(wildcard $(STATIC_SSL:=/version))
endif
