# This workflow has not run on GitHub yet. `.ci/run` checks it with actionlint. The other long
# tests, many of which need root and other programs, run every night in full.yml.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Tests build the last release from its commit.
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - name: Install, build and play the demo
        run: npm start -- --once
      - name: Run npm under a lock
        run: node dist/cli/main.js lock ci --app -- npm --version
      - name: Quick tests
        run: npm test
      - name: Static checks
        if: runner.os == 'Linux'
        run: npm run check -- --static

  guarantees:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          # The seeds are fixed, so that the author of a change can repeat a failure.
          - name: Short search
            run: |
              for faults in all half-broken cache application; do
                node dist/cli/main.js sim search --faults "$faults" --seeds 50 --out violations
              done
          - name: Planted bugs
            run: npm run test:long -- test/mutations
          - name: Compatibility with the last release
            run: npm run test:long -- test/released/released test/released/features test/released/manual
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Tests build the last release from its commit.
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - name: Install and build
        run: npm run build
      - name: ${{ matrix.name }}
        run: ${{ matrix.run }}
      - name: Keep the scenarios for `hearsay sim replay`
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: violations
          path: violations
          if-no-files-found: ignore
