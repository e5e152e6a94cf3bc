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

  - package-ecosystem: github-actions
    directories: ["/", "/.github/actions/tools"]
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
