# The long tests and the full form of every proof. Proofs compare times, so each gets its own machine.
name: weekly
on:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        task:
          - test:long
          - proof -- advice
          - proof -- audits
          - proof -- can-i
          - proof -- compose
          - proof -- deploy
          - proof -- fleet
          - proof -- fuzz
          - proof -- healthy
          - proof -- image
          - proof -- kubernetes
          - proof -- lifecycle
          - proof -- manifests
          - proof -- recipes
          - proof -- replay
          - proof -- rolling
          - proof -- sdks
          - proof -- traffic
          - proof -- truth
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@v2
      # The runner has Rust, Maven and both JDKs.
      - if: matrix.task == 'proof -- sdks' || matrix.task == 'proof -- recipes'
        uses: actions/setup-go@v6
        with:
          go-version-file: e2e/sdks/go/go.mod
      - if: matrix.task == 'proof -- sdks' || matrix.task == 'proof -- recipes'
        uses: actions/setup-python@v6
        with:
          python-version: '3.11'
      - run: sudo env "PATH=$PATH" tools/programs.sh
      # Kubernetes, small disks and cut links need root.
      - run: sudo --preserve-env env "PATH=$PATH" npm run ${{ matrix.task }}
