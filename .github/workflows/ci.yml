name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container: &privileged
      # .ci/install needs Debian and root. The Rust version is that of Cargo.toml, so new lints do not fail unrelated changes.
      image: &image rust:1.100-bookworm
      # Tests create network namespaces, mount file systems and trace processes. --init reaps the processes that they kill.
      options: --privileged --init --shm-size 1g
    steps:
      - &checkout
        uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: test
      - run: .ci/timed .ci/unprivileged cargo test --workspace --locked --no-fail-fast
      - run: .ci/ignored-tests

  areas:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - *checkout
      - id: list
        run: echo "names=$(cut -d ' ' -f 1 .ci/areas | jq -Rcn '[inputs]')" >>"$GITHUB_OUTPUT"

  system:
    needs: areas
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container: *privileged
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.areas.outputs.names) }}
    steps:
      - *checkout
      - uses: ./.github/actions/set-up
        with:
          areas: ${{ matrix.area }}
      - uses: Swatinem/rust-cache@v2
        with:
          shared-key: test
          save-if: false
      - run: .ci/timed .ci/system "$AREA"
        env:
          AREA: ${{ matrix.area }}

  lint:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: *privileged
    steps:
      - *checkout
      - uses: ./.github/actions/set-up
        with:
          areas: lint
      - run: rustup component add clippy rustfmt
      - uses: Swatinem/rust-cache@v2
        with:
          workspaces: . -> target/lint
      - run: .ci/lint

  # Builds on Debian 12, the oldest supported system, and without a cache.
  package:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: *image
    steps:
      - *checkout
      - name: Check that the tag matches the version
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      # The checkout belongs to the runner's user, and deploy/package reads the commit's time.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: deploy/package
      - name: Extract and try the binary
        working-directory: target/debian
        run: |
          dpkg-deb --extract ./*.deb ../root
          ../root/usr/bin/quorumcall demo --headless --kill leader@10s --restore leader@20s
          tar -czf "quorumcall-$GITHUB_REF_NAME-$(rustc --print host-tuple).tar.gz" \
              -C ../root/usr/bin quorumcall quorumcall-node -C ../share/doc/quorumcall LICENSE licences.gz
          sha256sum quorumcall* >SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/debian
          if-no-files-found: error

  release:
    needs: [test, system, lint, package]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
