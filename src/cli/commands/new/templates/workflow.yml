# Tests the protocol on every push and pull request.
name: protocol

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7

{setup}
      - name: Test the protocol
        run: {faxsim} test{node} office.toml

      # Both versions run this pull request's scenario, including its settings, with the same faxes.
      - name: Compare with the target branch
        if: ${{ github.event_name == 'pull_request' }}
        run: |
          git fetch --depth=1 origin "$GITHUB_BASE_REF"
          git worktree add --detach "$RUNNER_TEMP/old" FETCH_HEAD
{versions}          study=(compare office.toml {study})
          if GITHUB_STEP_SUMMARY='' old_version "${study[@]}" --replications 200 --out "$RUNNER_TEMP/saved" > /dev/null &&
            new_version "${study[@]}" --against "$RUNNER_TEMP/saved" --list > /dev/null; then
            new_version "${study[@]}" --against "$RUNNER_TEMP/saved" --fail-if-worse
          else
            # The step fails here if the new version cannot run the comparison either.
            GITHUB_STEP_SUMMARY='' new_version "${study[@]}" --replications 2 > /dev/null
            reason="The target branch cannot run this scenario, perhaps for a new setting, or has another model revision."
            echo "::warning::Nothing was compared. $reason"
            echo "Nothing was compared. $reason" >> "$GITHUB_STEP_SUMMARY"
          fi

      - name: Upload the counterexamples
        if: ${{ failure() }}
        uses: actions/upload-artifact@v7
        with:
          name: counterexamples
          path: found
