      # Cargo.toml must name faxsim by a Git URL, not by a folder of your machine. Commit Cargo.lock too.
      - name: Restore the dependencies from the cache
        id: dependencies
        uses: actions/cache/restore@v6
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            target
          key: cargo-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('Cargo.lock') }}
      - name: Build
        run: cargo build --release
      - name: Cache the dependencies
        if: steps.dependencies.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            target
          key: ${{ steps.dependencies.outputs.cache-primary-key }}
