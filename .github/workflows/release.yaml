name: Release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  artifacts:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: azure/setup-helm@v4
      - run: ops/set-version --check "$GITHUB_REF_NAME"
      - run: ops/release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v4
        with:
          name: pontoon-${{ github.ref_name }}
          path: ${{ runner.temp }}/release
