# SPDX-License-Identifier: Apache-2.0
# packages.mk: the static program, and all packages. The Makefile includes it.

PACKED := kmeta-$(VERSION)-linux-$(ARCH)

# With the time of the commit on every file, the same commit makes the same bytes.
PACKED_AT = $(or $(SOURCE_DATE_EPOCH),$(shell git log -1 --format=%ct 2>/dev/null || date -r Makefile +%s))

static:  ## build one program that needs no library, for ARCH (x86_64, aarch64)
	@tools/setup static $(ARCH)
	@tools/static-isal $(STATIC_ISAL) $(ARCH)
	@$(if $(STATIC_SSL),packaging/static-openssl $(STATIC_SSL) $(ARCH))
	$(AGAIN) STATIC=1 ARCH=$(ARCH) commands

static-tree: static
	@rm -rf build/$(PACKED)
	@packaging/static-tree build/$(PACKED) $(ARCH) build/static-$(ARCH)

# No filter for machine code: BusyBox cannot undo those.
dist-static: static-tree  ## pack the static program as build/kmeta-VERSION-linux-ARCH.tar.xz and .tar.zst
	@tar -C build --sort=name --owner=0 --group=0 --numeric-owner --mtime=@$(PACKED_AT) -cf build/$(PACKED).tar $(PACKED)
	@zstd -q -19 -f build/$(PACKED).tar
	@xz -f -T1 --check=crc32 --lzma2=preset=7e,pb=0,lc=4 build/$(PACKED).tar
	@ls build/$(PACKED).tar.*

rpm: static-tree  ## pack the static program as build/kmeta-VERSION-1.ARCH.rpm
	@tools/setup rpm
	@SOURCE_DATE_EPOCH=$(PACKED_AT) rpmbuild --quiet -bb --target=$(ARCH)-linux --dbpath='$(CURDIR)/build/rpm/database' \
	    -D 'kmeta_version $(VERSION)' -D 'kmeta_tree $(CURDIR)/build/$(PACKED)' -D '_topdir $(CURDIR)/build/rpm' \
	    packaging/kmeta.spec >/dev/null
	@mv build/rpm/RPMS/$(ARCH)/*.rpm build/
	@ls build/kmeta-$(VERSION)-*.$(ARCH).rpm

wheel: static-tree  ## pack the static program and the Python package as build/kmeta-VERSION-*.whl
	@tools/setup python
	@SOURCE_DATE_EPOCH=$(PACKED_AT) python3 -B packaging/wheel_backend.py build/$(PACKED) $(ARCH) build

wheel-any: page  ## pack the program of the page as build/kmeta-VERSION-py3-none-any.whl, for macOS and Windows
	@tools/setup python
	@SOURCE_DATE_EPOCH=$(PACKED_AT) python3 -B packaging/wheel_backend.py $(PAGE_OUT) any build

deb:  ## build Debian packages of the committed tree in build/deb
	@tools/setup deb
	@packaging/deb $(VERSION)

ARCHES ?= $(ARCH)

release:  ## put all packages of the committed tree in build/kmeta-VERSION-release, the static ones for ARCHES
	+@MAKE='$(MAKE)' packaging/release $(VERSION) $(ARCHES)

check-static: static  ## run the static program in an empty root directory
	@tools/setup python
	$(AGAIN) all
	@tests/static/run build/static-$(ARCH) $(OUT) $(ARCH)

check-packages:  ## install tarball, RPM, wheel and container in empty roots, and run them; needs root
	@tools/setup check-packages
	$(AGAIN) all dist-static rpm wheel
	@tests/run $(OUT) tests/packages/

check-wheel-any: export KMETA_WHEEL = $(abspath build/kmeta-$(VERSION)-py3-none-any.whl)
check-wheel-any:  ## install that wheel outside of the tree, and compare it with the commands
	@tools/setup check-wheel-any
	$(AGAIN) commands wheel-any
	@KMETA_BIN=$(abspath $(OUT)) python3 -B -m pytest -q -p no:cacheprovider --confcutdir=tests tests/wheel

check-wine:  ## the same with Python for Windows under Wine; needs micromamba, and the Wine of Debian 13
	@tools/setup wine
	$(AGAIN) check-wheel-any KMETA_WINDOWS=$(abspath build/windows)

.PHONY: static static-tree dist-static rpm wheel wheel-any deb release check-static check-packages check-wheel-any check-wine
