# Libraries are pinned and bundled, so users only get their fixes with a release.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: monthly }
    commit-message: { prefix: build, include: scope }
    groups:
      nx:
        patterns: [nx, '@nx/*']
      libraries:
        patterns: ['*']
        update-types: [minor, patch]
    # Tests need the old SDKs. MAINTAINING.md explains how to update Restate and Node.js.
    ignore:
      - dependency-name: restate-sdk-*
      - dependency-name: '@restatedev/*'
      - dependency-name: node
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    commit-message: { prefix: build, include: scope }
    groups:
      actions:
        patterns: ['*']
