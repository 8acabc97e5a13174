# The quick checks, on every push. full.yml has the slow ones.
name: ci

on:
  push:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The script installs Debian packages.
    container:
      image: rust:1.100-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup component add clippy rustfmt
      - uses: actions/cache@v6
        with:
          path: |
            /usr/local/cargo/registry
            target/release
          key: quick-${{ hashFiles('Cargo.lock') }}
      - run: .ci/run

  readme-tests:
    strategy:
      fail-fast: false
      matrix:
        on: [windows-2025, macos-15]
    runs-on: ${{ matrix.on }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup default 1.100
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            target/release
          key: ${{ matrix.on }}-${{ hashFiles('Cargo.lock') }}
      # Without the variable CI, a test that lacks its tool is skipped, as on a user's machine.
      - run: |
          Remove-Item Env:CI
          cargo test --release --locked --no-fail-fast
        shell: pwsh

  # The containers of full.yml cannot install this linter, so the group `lints` skips it there.
  workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - uses: docker://rhysd/actionlint:1.7.12
