name: test
on:
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@v2
      # In CI, a test that lacks a program fails.
      - run: sudo env "PATH=$PATH" tools/programs.sh
      - run: npm test
      - run: npm run lint
