          new_version() { faxsim "$@"{node}; }
          old_version() { faxsim "$@" --node "{name}={python} '$RUNNER_TEMP/old/node.py'"; }
