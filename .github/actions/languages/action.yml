# SPDX-License-Identifier: Apache-2.0
name: languages
description: Sets up the releases that tools/setup requires but cannot install. It installs the C compiler itself.
runs:
  using: composite
  steps:
    # The builds of setup-python need Ubuntu's C library, which is newer than that of Debian 12.
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    # Only the interpreter: the other programs of that environment would hide Debian's.
    - name: Python
      shell: bash
      run: |
        micromamba create --quiet --yes --prefix /opt/python --channel conda-forge "python=$(cat .python-version)"
        ln -s /opt/python/bin/python3 /usr/local/bin/python3
    - uses: actions/setup-node@v7
      with:
        node-version: "26"
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
    - name: Maven
      shell: bash
      env:
        RELEASE: 3.10.3
      run: |
        curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$RELEASE/apache-maven-$RELEASE-bin.tar.gz" |
          tar -xz -C /opt
        ln -s "/opt/apache-maven-$RELEASE/bin/mvn" /usr/local/bin/mvn
