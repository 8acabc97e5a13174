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
      - name: Test the protocol
        run: {faxsim} test{node} office.toml

      - name: Upload the counterexamples
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: counterexamples
          path: found
