# docs/internals/dependencies.md says what to check before an update is merged.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    cooldown: {default-days: 7}
    commit-message: {prefix: build}
    groups:
      pekko: {patterns: ["org.apache.pekko:*"]}
      ratis: {patterns: ["org.apache.ratis:*"]}
      others:
        patterns: ["*"]
        exclude-patterns: ["org.apache.pekko:*", "org.apache.ratis:*"]
        update-types: [minor, patch]
    ignore:
      - dependency-name: net.jqwik:jqwik
      # jqwik 1.9 is built for JUnit 5.
      - dependency-name: org.junit:junit-bom
        update-types: ["version-update:semver-major"]

  - package-ecosystem: npm
    directory: /.ci
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    commit-message: {prefix: ci}
    groups:
      tools: {patterns: ["*"]}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    cooldown: {default-days: 7}
    commit-message: {prefix: ci}
    groups:
      actions: {patterns: ["*"]}
