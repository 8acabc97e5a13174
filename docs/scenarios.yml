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
      # Set faxsim's repository, and the tag of a release or a commit. (Repository variables would be empty in pull requests from forks.)
      FAXSIM_REPOSITORY: https://github.com/OWNER/faxsim
      FAXSIM_VERSION: "v0.3.0"
    steps:
      - uses: actions/checkout@v7

      # A release is downloaded. Any other version is built, and cached while GitHub keeps the cache.
      - name: Download faxsim
        id: download
        run: |
          mkdir -p ~/.cargo/bin
          if curl --fail --silent --location --output "$RUNNER_TEMP/faxsim.tar.gz" \
            "${FAXSIM_REPOSITORY%.git}/releases/download/$FAXSIM_VERSION/faxsim-linux-amd64.tar.gz"; then
            tar -xzf "$RUNNER_TEMP/faxsim.tar.gz" -C ~/.cargo/bin --strip-components=1 faxsim/faxsim
          else
            echo "compiler=$(rustc --version)" >> "$GITHUB_OUTPUT"
          fi
      - name: Restore faxsim from the cache
        id: program
        if: steps.download.outputs.compiler
        uses: actions/cache/restore@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: faxsim-${{ runner.os }}-${{ env.FAXSIM_VERSION }}-${{ steps.download.outputs.compiler }}
      - name: Build faxsim
        id: build
        if: steps.download.outputs.compiler && steps.program.outputs.cache-hit != 'true'
        run: cargo install --locked --git "$FAXSIM_REPOSITORY" --rev "$FAXSIM_VERSION" faxsim
      - name: Cache faxsim
        if: steps.build.outcome == 'success'
        uses: actions/cache/save@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: ${{ steps.program.outputs.cache-primary-key }}

      # Regressions and failed expectations. Failures appear as annotations and in the job summary.
      - name: Test the scenarios
        timeout-minutes: 30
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
