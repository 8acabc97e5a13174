name: prepare
description: Prepares a job of the slow checks, and restores the build of this commit or of an earlier one.

outputs:
  cache-key:
    description: The key under which the build of this commit is saved.
    value: ${{ steps.cache.outputs.cache-primary-key }}
  cache-hit:
    description: Whether the build of this commit was restored.
    value: ${{ steps.cache.outputs.cache-hit }}

runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && rustup component add clippy
      shell: bash
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - id: cache
      uses: actions/cache/restore@v6
      with:
        path: |
          /usr/local/cargo/registry
          target
        key: full-${{ hashFiles('Cargo.lock') }}-${{ github.sha }}
        restore-keys: full-${{ hashFiles('Cargo.lock') }}-
    # Cargo compiles again whatever is newer than its build, as the files of a fresh checkout are.
    - if: steps.cache.outputs.cache-hit == 'true'
      run: git ls-files -z | xargs -0 touch --date=2000-01-01 && find scenarios -type d -exec touch --date=2000-01-01 {} +
      shell: bash
