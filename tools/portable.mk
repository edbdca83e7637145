# SPDX-License-Identifier: Apache-2.0
# portable.mk: builds for musl, for macOS and with other releases of the libraries, on Debian. The Makefile includes it.

# ---- Other people's libraries, also for the page ----

SOURCES      := build/sources
FROM_SOURCE  := $(PACKAGES) $(foreach name,$(CODECS),$(packages_$(name)))
ONLY_HEADERS := $(packages_browse) $(packages_archive) $(firstword $(packages_tls)) $(firstword $(packages_sql)) krb5-multidev comerr-dev

# Arguments of make: to build the libraries, and to build kmeta with their headers and without what needs others.
LIBRARIES     := -f tools/libraries.mk SOURCES=$(SOURCES)
THEIR_HEADERS := LIB_CFLAGS='-isystem $(SOURCES)/include'
WITHOUT_OTHER := WITHOUT='$(filter-out $(CODECS),$(FEATURES))'

their-headers:
	@tools/debian-headers $(SOURCES)/include $(FROM_SOURCE) $(ONLY_HEADERS)

their-sources: their-headers
	@tools/debian-source $(SOURCES) $(FROM_SOURCE)

# ---- Compiling: all files ----

# The package has clang and the headers of macOS. Python would start for each file.
ZIG = env ZIG_GLOBAL_CACHE_DIR=build/ziglang/cache ZIG_LOCAL_CACHE_DIR=build/ziglang/cache \
      $(wildcard build/ziglang/lib/*/site-packages/ziglang/zig)

# Debian's musl-gcc is as old as its GCC.
MUSL_CC := $(CLANG) --target=$(ARCH)-linux-musl --start-no-unused-arguments -nostdlibinc \
           -idirafter /usr/include/$(ARCH)-linux-musl -B/usr/lib/$(ARCH)-linux-musl -L/usr/lib/$(ARCH)-linux-musl --end-no-unused-arguments

objects: $(PRODUCT_OBJECTS)

compile-musl: their-headers
	$(AGAIN) OUT=build/portable/musl CC='$(MUSL_CC)' CFLAGS='-O0 -Werror' $(THEIR_HEADERS) objects

compile-versions: $(OUT)/guides.txt $(OUT)/manuals.txt
	@tools/library-versions build/portable/versions $(CC) $(STANDARD) -Ilibkmeta --embed-dir=$(OUT) $(DEFINES) $(WARNINGS)

# ---- Linking: what make install does on a Mac, with stubs in the place of Homebrew ----

CROSS_MACOS := build/portable/macos
ZIG_FILES    = $(wildcard build/ziglang/lib/*/site-packages/ziglang/lib)

# Debian's lld does not know the architecture arm64e.x1. With TOOLS, a library that is not found fails the build.
link-macos:
	@tools/homebrew-stubs $(CROSS_MACOS)/opt $(FORMULAE)
	@mkdir -p $(CROSS_MACOS)/sdk
	@sed 's/arm64e\.x1-/arm64-/g' $(ZIG_FILES)/libc/darwin/libSystem.tbd >$(CROSS_MACOS)/sdk/libSystem.tbd
	@for name in m dl pthread; do ln -sf libSystem.tbd $(CROSS_MACOS)/sdk/lib$$name.tbd; done
	$(AGAIN) OUT=$(CROSS_MACOS) MACOS=1 KEGS=$(CROSS_MACOS)/opt PKG_CONFIG='PKG_CONFIG_LIBDIR= pkg-config' \
	    CC='$(ZIG) clang -target arm64-apple-macos13' AR='$(ZIG) ar' CFLAGS='-O0 -Werror' \
	    CPPFLAGS='-nostdinc -isystem $(ZIG_FILES)/include -isystem $(ZIG_FILES)/libc/include/any-darwin-any' \
	    LDFLAGS='-fuse-ld=lld -B$(dir $(realpath $(shell command -v ld.lld-22 2>/dev/null))) -L$(CROSS_MACOS)/sdk' \
	    TOOLS='$(TOOLS)' DESTDIR=$(CROSS_MACOS)/root install

# ---- Running: the commands that need no more libraries than libkmeta ----

MUSL := build/musl
# Debian has no C++ library for musl. Of that, the used parts of snappy need little more than new and delete.
MUSL_LIBS := $(MUSL)/libraries/libraries.a \
             -Wl,--gc-sections,--defsym=_Znwm=malloc,--defsym=_ZdlPv=free,--defsym=__cxa_pure_virtual=abort
MUSL_TESTS ?= oracle/ faults/ dump_usage dump_input image.bats info.bats report_nodes recover/options

musl: their-sources
	$(AGAIN) $(LIBRARIES) OUT=$(MUSL)/libraries CC='$(MUSL_CC)' CXX='$(ZIG) c++ -target $(ARCH)-linux-musl' CFLAGS=-O1
	$(AGAIN) OUT=$(MUSL) CC='$(MUSL_CC)' CFLAGS=-O1 CPPFLAGS=-DKMETA_STATIC LDFLAGS=-static $(THEIR_HEADERS) $(WITHOUT_OTHER) \
	    LIBS='$(MUSL_LIBS)' EXTRA_LIBS= commands $(HELPERS:%=$(MUSL)/%) \
	    $(patsubst %,$(MUSL)/tests/fuzz/replay_%,$(filter-out archive,$(FUZZERS)))

# tests/optional.txt would skip most of MUSL_TESTS, only because they mention a feature that this build lacks.
portable:  ## compile with the newest libraries, link for macOS, and test a build with musl
	@tools/setup portable
	$(AGAIN) compile-versions compile-musl link-macos musl
	@SWEEP_PERCENT=$${SWEEP_PERCENT:-100} OPTIONAL_TESTS=/dev/null tests/run $(MUSL) $(MUSL_TESTS)

.PHONY: their-headers their-sources objects compile-musl compile-versions link-macos musl portable
