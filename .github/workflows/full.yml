# The groups of .ci/full, each as a job. They share the cache of the job `build`, but their limits leave time to build without it.
# The scripts install Debian packages and read the history, and the instruction budget holds for the container's compiler.
name: full

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      before-release:
        description: Also run the release tier
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: rust:1.100-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
      - id: prepare
        uses: ./.github/actions/prepare
      - run: .ci/full build
      - if: steps.prepare.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: |
            /usr/local/cargo/registry
            target
          key: ${{ steps.prepare.outputs.cache-key }}

  nightly:
    name: ${{ matrix.group }}
    needs: build
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { group: lints, minutes: 20 }
          - { group: unit, minutes: 40 }
          - { group: simulation, minutes: 30 }
          - { group: protocols, minutes: 30 }
          - { group: no-harm, minutes: 30 }
          - { group: verification, minutes: 35 }
          - { group: checking, minutes: 40 }
          - { group: validation, minutes: 30 }
          - { group: plan, minutes: 40 }
          - { group: failover, minutes: 45 }
          - { group: docs, minutes: 40 }
          - { group: commands, minutes: 40 }
          - { group: fuzz, minutes: 30 }
          - { group: instructions, minutes: 25 }
          - { group: notebook, minutes: 25 }
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    container:
      image: rust:1.100-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
      - run: .ci/full ${{ matrix.group }}

  before-release:
    name: ${{ matrix.group }}
    needs: build
    if: ${{ !cancelled() && inputs.before-release }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { group: published, minutes: 60 }
          - { group: long-cases, minutes: 60 }
          - { group: hylafax, minutes: 35 }
          - { group: targets, minutes: 20 }
          - { group: debug, minutes: 25 }
          - { group: projects, minutes: 60 }
          - { group: package, minutes: 40 }
          - { group: release, minutes: 45 }
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.minutes }}
    container:
      image: rust:1.100-bookworm
      # The HylaFAX rig needs namespaces and real-time priority.
      options: ${{ matrix.group == 'hylafax' && '--init --privileged' || '--init' }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: .ci/full ${{ matrix.group }}
