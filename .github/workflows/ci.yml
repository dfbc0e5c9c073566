name: CI
on:
  push: { branches: [main] }
  pull_request:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [checks, fast, slow, upgrade, package, containers, web, scripts]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: sudo --preserve-env=PATH .ci/run --full ${{ matrix.stage }}
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: .ci/check-start
      - run: npm test
