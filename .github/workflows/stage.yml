name: One stage of CI

on:
  workflow_call:
    inputs:
      stage:
        description: A stage of .ci/run
        type: string
        required: true
      minutes:
        description: The time limit
        type: number
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
          cache: pip
          cache-dependency-path: scripts/constraints.txt
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Allow the namespaces in which tests run a program as process 1
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run "$STAGE"
        env:
          STAGE: ${{ inputs.stage }}
