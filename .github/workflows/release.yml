name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      # The runner has helm, which packages the chart.
      - run: npm run release -- "$GITHUB_REF_NAME"
      # Without CI, tests that need a program that the runner lacks are skipped.
      - run: env -u CI npm test
      - run: env -u CI npm run test:long
      - uses: actions/upload-artifact@v4
        with:
          name: package
          path: release/*.tgz
          if-no-files-found: error
      - uses: actions/upload-artifact@v4
        with:
          name: chart
          path: release/charts/*.tgz
          if-no-files-found: error

  # A separate job, so that no dependency runs with the right to publish.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: npm
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: package
      - uses: actions/setup-node@v5
        with:
          # Its npm supports trusted publishing.
          node-version: '>=24.5.0 <25'
      - name: Publish to npm
        env:
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
        run: npm publish --provenance --access public --tag "$DIST_TAG" ./*.tgz
