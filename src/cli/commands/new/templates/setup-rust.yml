      # Cargo.toml must name faxsim by a Git URL, not by a folder of your machine. Commit Cargo.lock too.
      - name: Find the compiler's version
        id: compiler
        run: echo "version=$(rustc --version)" >> "$GITHUB_OUTPUT"
      - name: Restore the dependencies from the cache
        id: dependencies
        uses: actions/cache/restore@v6
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            target
          key: cargo-${{ runner.os }}-${{ steps.compiler.outputs.version }}-${{ hashFiles('Cargo.lock') }}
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
