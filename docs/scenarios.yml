# Tests the scenarios in `scenarios/` on every push and pull request.
# Copy this file to .github/workflows/ in your repository.
name: scenarios

on: [push, pull_request]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    env:
      # Set faxsim's repository and commit. (Repository variables would be empty in pull requests from forks.)
      FAXSIM_REPOSITORY: https://github.com/OWNER/faxsim
      FAXSIM_COMMIT: 0000000000000000000000000000000000000000
    steps:
      - uses: actions/checkout@v7

      # faxsim is built once per commit and cached.
      - name: Restore faxsim from the cache
        id: program
        uses: actions/cache/restore@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: faxsim-${{ runner.os }}-${{ runner.arch }}-${{ env.FAXSIM_COMMIT }}
      - name: Build faxsim
        if: steps.program.outputs.cache-hit != 'true'
        run: cargo install --locked --git "$FAXSIM_REPOSITORY" --rev "$FAXSIM_COMMIT" faxsim
      - name: Cache faxsim
        if: steps.program.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: ${{ steps.program.outputs.cache-primary-key }}

      # Regressions and failed expectations. Failures appear as annotations and in the job summary.
      - name: Test the scenarios
        timeout-minutes: 2
        run: faxsim test scenarios --junit results.xml --report report

      # To keep a design passing in every failure, name its file here.
      # - name: Fail each part of the site
      #   run: faxsim failover scenarios/site.toml

      - name: Upload the results
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: results
          path: |
            results.xml
            report
            found
