# The quick checks on every push, and the slow ones every night or when started by hand.
name: ci

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'full' || 'quick' }}
    runs-on: ubuntu-24.04
    # The longest time that GitHub's own runners allow. The start of .ci/full says how long it takes.
    timeout-minutes: 360
    # The scripts install Debian packages, and the instruction budget holds for this compiler.
    container:
      image: rust:1.95-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v6
        with:
          # The API is compared with an earlier commit.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: rustup component add clippy rustfmt
      - run: .ci/run
      - run: .ci/full
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
