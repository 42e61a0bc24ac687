name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version-file: .node-version
      # npm accepts provenance only if the package names the repository that has built it.
      - run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git" repository.directory=packages/cli
        working-directory: packages/cli
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo env "PATH=$PATH" tools/programs.sh
      - run: npm run release -- "$GITHUB_REF_NAME"
      # No test is skipped. Some need root.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - uses: actions/setup-python@v6
        with:
          python-version: '3.11'
      - run: sudo --preserve-env env "PATH=$PATH" .ci/weekly short advice
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: release/*.tgz
          if-no-files-found: error
      - uses: actions/upload-artifact@v7
        with:
          name: chart
          path: release/charts/*.tgz
          if-no-files-found: error

  # A separate job, so that no dependency runs with the right to publish.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: npm
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: package
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Publish to npm
        env:
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
        run: npm publish --provenance --access public --tag "$DIST_TAG" ./*.tgz
