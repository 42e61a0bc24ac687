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

  # A separate job, so that no dependency runs where the token is.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    environment: npm
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: package
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - name: Publish to npm
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
        run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          npm publish --tag "$DIST_TAG" ./*.tgz
