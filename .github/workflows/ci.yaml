name: CI
on:
  push: {branches: [main]}
  pull_request:
  workflow_call:
permissions: {contents: read}
jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # the linter and the upgrade tests need the released commits
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run
      - run: ops/skipped-tests --fail # A release runs this job too.
