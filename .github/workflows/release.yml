# Needs the secret RELEASE_KEY (an armored secret key without a passphrase) and the variable RELEASE_URL.
# It publishes nothing: the artifact "release" is the folder for the static host, with its earlier versions.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  packages:
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    container: buildpack-deps:bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # Not the action "tools": no third party's action shall run where the signed packages are built.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: |
          git config --global --add safe.directory "$PWD"
          apt-get update
          apt-get install -y --no-install-recommends python3 rpm
      - run: bin/release --packages
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.architecture }}
          path: build/dist
          if-no-files-found: error
  sign:
    needs: [test, packages]
    runs-on: ubuntu-24.04
    container: buildpack-deps:bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          pattern: packages-*
          path: build
      - run: |
          git config --global --add safe.directory "$PWD"
          apt-get update
          apt-get install -y --no-install-recommends rpm gnupg apt-utils createrepo-c mkdocs mkdocs-material
      - run: |
          (umask 077 && printenv RELEASE_KEY >/tmp/key.asc)
          python3 tools/release/download.py "$RELEASE_URL" build/public
          bin/release --key /tmp/key.asc --url "$RELEASE_URL" --no-build \
            --add build/packages-amd64 --add build/packages-arm64 build/public
        env:
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
          RELEASE_URL: ${{ vars.RELEASE_URL }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: build/public
