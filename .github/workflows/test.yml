name: test
on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@v3
      # In CI, a test that lacks a program fails.
      - run: sudo env "PATH=$PATH" tools/programs.sh
      - run: npm test
        env:
          PREFLIGHT_DRIVER: containers
      - run: npm run lint

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - run: npm run demo
      # Without CI, tests that need Linux or a missing program are skipped, and print why.
      - run: env -u CI npm test

  # Restate has no server for Windows, so the command reads a snapshot.
  windows:
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - run: npm run release
      - run: npm install --global (Get-Item release/*.tgz).FullName
      - run: restate-preflight check --from e2e/fixtures/releases/d66bca4f/snapshot-healthy.json.gz
