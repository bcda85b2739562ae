name: Release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  verify:
    uses: ./.github/workflows/ci.yaml
  # CI runs only a sample of these parts.
  long:
    uses: ./.github/workflows/nightly.yaml
    with: {parts: '["variants", "variants-2", "worlds", "placement", "upgrade", "replies"]'}
  artifacts:
    needs: [verify, long]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions: {contents: write, packages: write}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      - uses: azure/setup-helm@v5
      - run: ops/set-version --check "$GITHUB_REF_NAME"
      - run: echo "RELEASE_IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - run: ops/release "$RUNNER_TEMP/release" "$RELEASE_IMAGE"
      - name: Test the image that is published
        run: PONTOON_IMAGE=$RELEASE_IMAGE mvn -B -ntp -Plong -Dtests.of.units.left.out=true -Dtest=ImageTest integration-test
      - run: ops/skipped-tests --fail
      - name: Publish the image that the chart names
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$RELEASE_IMAGE"
        env:
          TOKEN: ${{ github.token }}
      - name: Publish the chart
        run: |
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm push "$RUNNER_TEMP"/release/pontoon-*.tgz "oci://ghcr.io/${GITHUB_REPOSITORY,,}/charts"
        env:
          TOKEN: ${{ github.token }}
      - name: Publish the tarball and the other files
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." "$RUNNER_TEMP"/release/*
        env:
          GH_TOKEN: ${{ github.token }}
