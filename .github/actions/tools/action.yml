name: Tools
description: Installs the JDK, Maven and Python that Millrace needs. The runner's own are older.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - uses: actions/setup-python@v6
      with:
        python-version: "3.15"
    - shell: bash
      env:
        VERSION: 3.10.3
        SHA256: b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
      run: |
        cd "$RUNNER_TEMP"
        curl -fsSo maven.tar.gz "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz"
        echo "$SHA256  maven.tar.gz" | sha256sum --check
        tar -xzf maven.tar.gz
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
