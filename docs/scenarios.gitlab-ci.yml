# Tests the scenarios in `scenarios/` on every push and merge request.
# Copy this file to .gitlab-ci.yml in your repository.
variables:
  # Set faxsim's repository and commit.
  FAXSIM_REPOSITORY: https://gitlab.com/OWNER/faxsim.git
  FAXSIM_COMMIT: "0000000000000000000000000000000000000000"

scenarios:
  image: rust:1.100
  timeout: 30 minutes
  # faxsim is built once per commit and cached, even if a test fails.
  cache:
    key: faxsim-$FAXSIM_COMMIT
    paths: [bin]
    when: always
  before_script:
    - test -x bin/faxsim || cargo install --locked --git "$FAXSIM_REPOSITORY" --rev "$FAXSIM_COMMIT" --root . faxsim
  script:
    # Regressions and failed expectations. Failures appear in the merge request.
    - bin/faxsim test scenarios --junit results.xml --report report
    # To keep a design passing in every failure, name its file here.
    # - bin/faxsim failover scenarios/site.toml
  artifacts:
    when: always
    reports:
      junit: results.xml
    paths: [report, found]
