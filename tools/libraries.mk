# SPDX-License-Identifier: Apache-2.0
# libraries.mk: builds what libkmeta uses of other libraries, for a system for which Debian has no packages.
#
# usage: make -f tools/libraries.mk SOURCES=DIRECTORY OUT=DIRECTORY CC=... CXX=... AR=... CFLAGS=...
#
# Writes OUT/libraries.a. tools/portable.mk fills SOURCES. Only plain C and C++ are compiled, so no library has to
# be configured: the headers that would come from that are those of the installed packages.

MAKEFLAGS += --no-builtin-rules

# of PACKAGE,PATTERNS: the objects for some files of its source
of = $(patsubst $(SOURCES)/%,$(OUT)/%.o,$(wildcard $(2:%=$(SOURCES)/$(1)/%)))

ZLIB    := $(call of,zlib1g-dev,adler32.c crc32.c deflate.c inffast.c inflate.c inftrees.c trees.c zutil.c)
ISAL    := $(call of,libisal-dev,crc/crc*_base*.c $(addprefix igzip/,*_base*.c encode_df.c flatten_ll.c huff_codes.c \
             hufftables_c.c igzip.c igzip_inflate.c))
JANSSON := $(call of,libjansson-dev,src/*.c)
NETTLE  := $(call of,nettle-dev,base64-decode.c base64-encode.c sha1.c sha1-compress.c sha256.c sha256-compress*.c write-be32.c)
SNAPPY  := $(call of,libsnappy-dev,snappy.cc snappy-c.cc snappy-sinksource.cc)
LZ4     := $(call of,liblz4-dev,lib/lz4.c lib/lz4frame.c lib/lz4hc.c lib/xxhash.c)
ZSTD    := $(call of,libzstd-dev,lib/common/*.c lib/compress/*.c lib/decompress/*.c)

$(OUT)/libraries.a: $(ZLIB) $(ISAL) $(JANSSON) $(NETTLE) $(SNAPPY) $(LZ4) $(ZSTD)
	@echo "  AR   $@"; rm -f $@ && $(AR) rcs $@ $^

# WebAssembly refuses wrong prototypes. ISA-L has them for level 3, where kmeta needs only level 1, and for Adler-32.
$(ISAL):    OWN = -I$(SOURCES)/libisal-dev/include -Disal_deflate_icf_body=isal_deflate_icf_body_lvl1
$(call of,libisal-dev,igzip/adler32_base.c): OWN += '-Dadler32_base(sum,at,size)=adler32_base(sum,at,uint64_t length)'
$(JANSSON): OWN = -DHAVE_CONFIG_H -I$(OUT)
$(ZSTD):    OWN = -DZSTD_DISABLE_ASM -DDYNAMIC_BMI2=0 -DZSTD_TRACE=0
# The compressor would take longer to compile than all the rest, and only tests use it.
$(call of,libzstd-dev,lib/compress/*.c): OWN += -O0 -DZSTD_NO_INLINE

$(JANSSON): $(OUT)/jansson_private_config.h
$(OUT)/jansson_private_config.h:
	@mkdir -p $(@D)
	@printf '#define %s 1\n' HAVE_STDINT_H HAVE_UNISTD_H HAVE_ATOMIC_BUILTINS >$@

FLAGS = -w -DNDEBUG -ffunction-sections -idirafter $(SOURCES)/include $(CFLAGS) $(OWN)

$(OUT)/%.c.o: $(SOURCES)/%.c tools/libraries.mk
	@mkdir -p $(@D)
	@$(CC) $(FLAGS) -c -o $@ $<

$(OUT)/%.cc.o: $(SOURCES)/%.cc tools/libraries.mk
	@mkdir -p $(@D)
	@$(CXX) -std=c++11 -fno-exceptions -fno-rtti -fno-threadsafe-statics $(FLAGS) -c -o $@ $<

.DELETE_ON_ERROR:
