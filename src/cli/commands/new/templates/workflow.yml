# Tests the protocol on every push and pull request.
name: protocol

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6

{setup}
      - name: Test the scenario
        run: {faxsim} test{node} office.toml

      - name: Search every behaviour of two servers
        if: ${{ !cancelled() }}
        run: {faxsim} check{node} --policy {name} --out found

      - name: Inject random faults
        if: ${{ !cancelled() }}
        run: {faxsim} fuzz{node} office.toml --runs 200 --out found

      - name: Upload the counterexamples
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: counterexamples
          path: found
