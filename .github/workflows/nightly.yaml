name: Long tests
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
  workflow_call:
    inputs:
      parts: {description: the parts to run as a JSON array, type: string, required: true}
permissions: {contents: read}
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "parts=${PARTS:-$(.ci/long-parts)}" >>"$GITHUB_OUTPUT"
        env:
          PARTS: ${{ inputs.parts }}
  part:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # the linter and the upgrade tests need the released commits
      - uses: ./.github/actions/tools
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/install --long
      - if: matrix.part == 'network' || matrix.part == 'full-disk' # they create namespaces, or mount volumes
        run: sudo -E env "PATH=$PATH" ops/long-tests "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: matrix.part != 'network' && matrix.part != 'full-disk'
        run: ops/long-tests "$PART"
        env:
          PART: ${{ matrix.part }}
          PONTOON_TEST_NO_SANDBOX: "1" # the runner does not let Chromium start its sandbox
      - if: matrix.part != 'histories' # PartitionTest needs root, and the runner's user is not root
        run: ops/skipped-tests --fail
  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/tools
      # The seeds start from the clock, so each run has new worlds.
      - run: mkdir traces && ops/pontoon simulate --seeds 1000 --minutes 1 --keep-going --trace traces
        timeout-minutes: 220 # ends before the job's time limit, which would skip the upload
      - if: failure()
        uses: actions/upload-artifact@v7
        with: {name: traces, path: traces}
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0} # the upgrade tests need the released charts
      - uses: ./.github/actions/tools
      - uses: azure/setup-helm@v5
      - uses: helm/kind-action@v1
        with: {cluster_name: kind}
      # The test of continuous backup needs SeaweedFS, and fails without it.
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/install
      - run: ops/docker/build
      - run: kind load docker-image "pontoon:$(sed -n 's/^appVersion. //p' charts/pontoon/Chart.yaml)"
      # The cluster shares the runner's few processors with the tests, so it may take longer to return.
      - run: KUBECONFIG=$HOME/.kube/config mvn -B -ntp -Pkubernetes -Dkubernetes.return=30 -pl tests -am integration-test
