      - uses: actions/setup-node@v7
        with:
          node-version: 26

