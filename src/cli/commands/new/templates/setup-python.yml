      # faxsim is built once per commit and cached. Check the address of its repository below.
      - name: Restore faxsim from the cache
        id: program
        uses: actions/cache/restore@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: faxsim-${{ runner.os }}-${{ runner.arch }}-{version}
      - name: Build faxsim
        if: steps.program.outputs.cache-hit != 'true'
        run: cargo install --locked --git {repository}{rev} faxsim
      - name: Cache faxsim
        if: steps.program.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ~/.cargo/bin/faxsim
          key: ${{ steps.program.outputs.cache-primary-key }}
