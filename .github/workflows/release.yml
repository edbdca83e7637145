# SPDX-License-Identifier: Apache-2.0
# Builds the files of a release for a tag vVERSION, and attaches them to a draft.
name: release
on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The Debian packages require libraries as new as those that they were built with.
    container:
      image: debian:12
      options: --init
    steps:
      - run: apt-get update && apt-get install -y git ca-certificates curl libatomic1 make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - uses: ./.github/actions/languages
      - name: The tag matches VERSION in the Makefile
        run: test "$GITHUB_REF_NAME" = "v$(make -s show-VERSION)"
      - run: make release ARCHES='x86_64 aarch64'
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: build/kmeta-*-release/*
          if-no-files-found: error

  draft:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: >
          find . -type f -exec gh release create "$GITHUB_REF_NAME" --draft --verify-tag
          --title "kmeta ${GITHUB_REF_NAME#v}" --notes 'See CHANGELOG.md.' {} +
