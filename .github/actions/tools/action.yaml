name: Build tools
description: Installs the JDK, Maven and Node.js at the versions that the build requires.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with: {distribution: temurin, java-version: 25, cache: maven}
    - uses: actions/setup-node@v6
      with: {node-version: 26}
    - shell: bash
      env: {VERSION: 3.10.3}
      run: |
        archive=https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz
        curl -fsSL "$archive" | tar -xz -C "$RUNNER_TEMP"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
