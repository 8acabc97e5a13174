          # Cargo builds both versions into the same file, so this one is copied first.
          mkdir "$RUNNER_TEMP/new"
          cp target/release/{name} "$RUNNER_TEMP/new"
          new_version() { "$RUNNER_TEMP/new/{name}" "$@"; }
          old_version() { cargo run --release --manifest-path "$RUNNER_TEMP/old/Cargo.toml" --target-dir target -- "$@"; }
