# Makes what people download, and tries it on the systems that it is for. A tag such as v0.2.0 makes a draft of a release
# with it, which a person publishes; started by hand, nothing is published. The steps are scripts: .ci/release --help
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        # Programs for Windows come from Linux, too.
        on: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.on }}
    steps:
      - uses: actions/checkout@v7
      - name: The tag is the version
        if: github.ref_type == 'tag'
        run: grep -qx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - name: Install compilers
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install --yes gcc-mingw-w64-x86-64 gcc-aarch64-linux-gnu musl-tools
      - run: rustup component add llvm-tools
      - run: .ci/release
        env:
          FAXSIM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-artifact@v7
        with:
          name: programs-${{ runner.os }}
          path: dist/faxsim-*
          if-no-files-found: error
      # All systems must write the same report as this one.
      - uses: actions/upload-artifact@v7
        if: runner.os == 'Linux'
        with:
          name: reference
          path: dist/reference
          include-hidden-files: true
          if-no-files-found: error

  try:
    needs: build
    strategy:
      matrix:
        include:
          - { on: ubuntu-24.04, archive: faxsim-linux-amd64.tar.gz }
          - { on: ubuntu-24.04-arm, archive: faxsim-linux-arm64.tar.gz }
          - { on: windows-2025, archive: faxsim-windows-amd64.zip }
          - { on: macos-15, archive: faxsim-macos-arm64.tar.gz }
          - { on: macos-15-intel, archive: faxsim-macos-amd64.tar.gz }
    runs-on: ${{ matrix.on }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
      - uses: actions/download-artifact@v8
        with:
          pattern: programs-*
          path: dist
          merge-multiple: true
      - uses: actions/download-artifact@v8
        with:
          name: reference
          path: dist/reference
      - run: python .ci/try-release dist/${{ matrix.archive }}
      - name: Try the image and the package
        if: runner.os == 'Linux'
        run: |
          docker build --tag faxsim --file Containerfile dist
          docker run --rm faxsim run /faxsim/scenarios/office-1993.toml
          sudo dpkg --install "dist/$(basename "${{ matrix.archive }}" .tar.gz).deb"
          faxsim --version

  publish:
    if: github.ref_type == 'tag'
    needs: try
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      # `--notes-from-tag` reads the tag's message from a local clone.
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: programs-*
          path: dist
          merge-multiple: true
      - name: Make a draft of the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd dist
          sha256sum faxsim-* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --draft --notes-from-tag -- *
