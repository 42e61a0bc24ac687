# The steps of .ci/weekly. Proofs compare times, so each gets its own machine.
name: weekly
on:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "steps=$(.ci/weekly --list | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  run:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@v3
      # The runner has rustup, Maven and both JDKs.
      - if: matrix.step == 'sdks' || matrix.step == 'short'
        run: echo "JAVA_HOME=$JAVA_HOME_25_X64" >> "$GITHUB_ENV"
      - if: matrix.step == 'sdks'
        run: rustup update stable
      - if: matrix.step == 'sdks' || matrix.step == 'recipes'
        uses: actions/setup-go@v6
        with:
          go-version-file: e2e/sdks/go/go.mod
      - if: matrix.step == 'sdks' || matrix.step == 'recipes' || matrix.step == 'short'
        uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      # Kubernetes, small disks and cut links need root.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/weekly ${{ matrix.step }}
