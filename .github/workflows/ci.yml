# SPDX-License-Identifier: Apache-2.0
# Runs everything that a change has to pass, on the Debian releases below.
name: ci
on:
  push:
  pull_request:

jobs:
  part:
    name: ${{ matrix.part }} on Debian ${{ matrix.debian }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        debian: ["12", "13"]
        part: [check, sanitize, races, packages, portable, page, lint, fuzz]
    container: debian:${{ matrix.debian }}
    steps:
      - run: apt-get update && apt-get install -y git ca-certificates make
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run ${{ matrix.part }}
