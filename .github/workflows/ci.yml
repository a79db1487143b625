name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the release stage instead.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  change:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    strategy:
      fail-fast: false
      matrix:
        stage: [default, lint, quick, compiler, runtime, durable]
    uses: ./.github/workflows/stage.yml
    with:
      stage: ${{ matrix.stage }}
      minutes: 30

  release:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        stage:
          - oldest
          - mutations
          - coverage
          - random
          - soak
          - simulator
          - entities
          - workflows
          - clients
          - store
          - kubernetes
          - cockroach
          - package
    uses: ./.github/workflows/stage.yml
    with:
      stage: ${{ matrix.stage }}
      minutes: 90
