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
