# Tests the scenarios in `scenarios/` on every push and merge request.
# Copy this file to .gitlab-ci.yml in your repository.
variables:
  # Set faxsim's repository, and the tag of a release or a commit.
  FAXSIM_REPOSITORY: https://github.com/OWNER/faxsim
  FAXSIM_VERSION: "v0.3.0"

scenarios:
  image: rust:1.100
  timeout: 30 minutes
  # A release is downloaded, and any other version is built. It is cached even if a test fails.
  cache:
    key: faxsim-$FAXSIM_VERSION-rust-1.100
    paths: [bin]
    when: always
  before_script:
    - mkdir -p bin
    - |
      if [ ! -x bin/faxsim ] && curl --fail --silent --location --output faxsim.tar.gz \
        "${FAXSIM_REPOSITORY%.git}/releases/download/$FAXSIM_VERSION/faxsim-linux-amd64.tar.gz"; then
        tar -xzf faxsim.tar.gz -C bin --strip-components=1 faxsim/faxsim
      fi
    - test -x bin/faxsim || cargo install --locked --git "$FAXSIM_REPOSITORY" --rev "$FAXSIM_VERSION" --root . faxsim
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
