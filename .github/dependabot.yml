# An update of a shipped library fails the build until dist/licenses/libraries.txt has its version.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    # The tests need exactly these versions of their peers.
    exclude-paths: ["it-tests/peers/**"]
    schedule:
      interval: weekly
    ignore:
      # SECURITY.md says why Kafka's jars stay on their lines.
      - dependency-name: "org.apache.kafka:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Kafka's classes and plug-ins are compiled against these major versions.
      - dependency-name: "com.fasterxml.jackson*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "com.yammer.metrics:*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "org.scala-lang:*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "com.typesafe.scala-logging:*"
        update-types: ["version-update:semver-major"]
      # The test kit is promised to work with JUnit 5.
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
