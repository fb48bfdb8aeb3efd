name: Advisories

on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Checks the shipped libraries, by the package's SBOM. A finding needs an update, or a row in SECURITY.md and an entry in osv-scanner.toml.
  scan:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The runner's own Maven may be older than 3.10.
      - run: ./mvnw -B -Dquick -Dmaven.test.skip=true -pl dist -am package
      - run: mkdir -p target/scan && tar -xzf dist/target/regent-*.tar.gz -C target/scan --strip-components=1 --wildcards '*/sbom.cdx.json'
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: scanner
          create-args: osv-scanner
      - run: micromamba run -n scanner osv-scanner scan source --no-ignore --config .ci/osv-scanner.toml target/scan
