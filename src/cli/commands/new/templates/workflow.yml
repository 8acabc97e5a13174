# Tests the protocol on every push and pull request.
name: protocol

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
{variables}    steps:
      - uses: actions/checkout@v7

{setup}
      - name: Test the protocol
        run: {faxsim} test{node} office.toml

      - name: Fetch the target branch
        if: ${{ github.event_name == 'pull_request' }}
        run: git fetch --depth=1 origin "+$GITHUB_BASE_REF:refs/remotes/origin/$GITHUB_BASE_REF"

      - name: Compare with the target branch
        if: ${{ github.event_name == 'pull_request' }}
        run: {faxsim} compare{node} office.toml --against "origin/$GITHUB_BASE_REF" {gate}

      - name: Upload the counterexamples
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: counterexamples
          path: found
