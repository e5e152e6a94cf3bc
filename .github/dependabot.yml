version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/examples/embedded", "/examples/target-json-files", "/examples/target-json-rows"]
    schedule:
      interval: weekly
    groups:
      # The modules of Ratis work only in the same version.
      ratis:
        patterns: ["org.apache.ratis:*"]
      fixes:
        update-types: [patch]
    ignore:
      # package/set-version sets these.
      - dependency-name: "dev.millrace:*"
      # These versions need Maven 3.9, and Millrace builds with Maven 3.8.
      - dependency-name: org.apache.maven.plugins:maven-enforcer-plugin
        versions: ["[3.8.0,)"]
      - dependency-name: org.apache.maven.plugins:maven-source-plugin
        versions: ["[3.5.0,)"]
      - dependency-name: org.codehaus.mojo:license-maven-plugin
        versions: ["[2.9.0,)"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /package
    schedule:
      interval: monthly

  - package-ecosystem: docker-compose
    directory: /
    schedule:
      interval: monthly
