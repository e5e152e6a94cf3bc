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
    # The runner's Maven fetches the newer one. It runs outside the project, which would refuse it.
    - shell: bash
      env:
        VERSION: 3.10.3
        SHA256: b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
      run: |
        cd "$RUNNER_TEMP"
        mvn -B -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        echo "$SHA256  apache-maven-$VERSION-bin.tar.gz" | sha256sum --check
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
