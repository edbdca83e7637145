# SPDX-License-Identifier: Apache-2.0
# page.mk: builds kmeta.html, with kmeta inside as WebAssembly. The Makefile includes it.

PAGE       := build/kmeta.html
PAGE_OUT   := build/page
PAGE_TOOLS := info verify image history report dump diff stat

# Clang prefers the name wasm32-wasip1, but Debian has the libraries under the old one.
WASM        := --target=wasm32-wasi -Wno-deprecated
WASM_CFLAGS := -O2 -msign-ext -mnontrapping-fptoint
WASM_SYSTEM := -DKMETA_STATIC -D_WASI_EMULATED_SIGNAL -Ipage/system -include page/system/lacking.h
# The stack comes first, so that an overflow traps. Below 2 GiB, no address is negative in JavaScript.
WASM_LINK   := -Wl,--fatal-warnings,--strip-all,--stack-first,-z,stack-size=8388608,--max-memory=2147483648
WASM_LIBS   := $(PAGE_OUT)/libraries/libraries.a -lc++ -lc++abi -lwasi-emulated-signal

page:  ## write build/kmeta.html, which reads logs in a browser
	@tools/setup page
	$(AGAIN) their-sources
	$(AGAIN) $(LIBRARIES) OUT=$(PAGE_OUT)/libraries CC='$(CLANG) $(WASM)' CXX='$(CLANG) -x c++ $(WASM)' \
	    AR=$(CLANG:clang%=llvm-ar%) CFLAGS='$(WASM_CFLAGS)'
	$(AGAIN) OUT=$(PAGE_OUT) ONE=1 TOOLS='$(PAGE_TOOLS)' ROOMS='$(filter-out live/%,$(ROOMS))' \
	    CC='$(CLANG) $(WASM)' AR=$(CLANG:clang%=llvm-ar%) CFLAGS='$(WASM_CFLAGS) -fno-PIC' CPPFLAGS='$(WASM_SYSTEM)' LDFLAGS=$(WASM_LINK) \
	    $(THEIR_HEADERS) $(WITHOUT_OTHER) LIBS='$(WASM_LIBS)' $(PAGE_OUT)/kmeta $(PAGE_OUT)/helper
	@page/assemble $(PAGE_OUT) $(PAGE) "$(VERSION) $$(tools/commit)" $(FROM_SOURCE)
	@echo "Open $(PAGE) in a browser, or send it to somebody."

$(PAGE_OUT)/kmeta $(PAGE_OUT)/helper: $(patsubst %.c,$(PAGE_OUT)/%.o,$(wildcard page/system/*.c)) $(filter %.a,$(WASM_LIBS))
$(PAGE_OUT)/helper: $(PAGE_OUT)/page/helper.o $(PAGE_OUT)/common.a $(PAGE_OUT)/libkmeta.a
	$(call say,LD  )$(LINK)

# The drivers of Firefox and WebKit listen on a port, so the tests get a network of their own where the system allows that.
OWN_NETWORK = unshare --net $(if $(filter 0,$(shell id -u)),,--map-root-user) sh -c 'ip link set lo up && exec "$$@"' -
PAGE_PYTEST = KMETA_BIN=$(abspath $(OUT)) KMETA_PAGE=$(abspath $(PAGE)) \
    $(if $(shell $(OWN_NETWORK) echo works 2>/dev/null),$(OWN_NETWORK)) build/playwright/bin/python -B -m pytest -q \
    -p no:cacheprovider --confcutdir=tests --timeout=180 --timeout-method=thread -k "$(PAGE_TESTS)"

# By default, the file with the fewest tests would start last, and test_large.py takes longest.
check-page:  ## drive the page in headless Chromium and Firefox, and compare it with the commands; PAGE_TESTS selects as pytest -k
	@tools/setup check-page
	$(AGAIN) page commands $(OUT)/tests/churn
	@$(PAGE_PYTEST) --numprocesses=2 --dist=loadfile --no-loadscope-reorder -m 'not webkit' tests/page

check-page-webkit:  ## drive the page in WebKitGTK
	@tools/setup check-page-webkit
	$(AGAIN) page commands
	@$(PAGE_PYTEST) -m webkit tests/page

.PHONY: page check-page check-page-webkit
