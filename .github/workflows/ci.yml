# Runs .ci/run on a hosted runner, in a container of Debian 12. The tests are written for root and for Debian's
# packages; Ubuntu has Chromium only as a snap. The tests that need KVORUM_REFERENCE are skipped.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: golang:1.26-bookworm
      # --privileged     the tests mount file systems and create namespaces; do not use it on a self-hosted runner
      # --cgroupns=host  runc gives the image under test a memory limit
      # --init           ends the zombies of killed servers
      # --shm-size       for Chromium
      # --volume         the tests of direct reads need a file system on a device, not an overlay
      options: --privileged --cgroupns=host --init --shm-size=1g --volume=/tmp
      env:
        LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Prepare the container
        run: |
          # git refuses a repository of another user
          chown -R root: .
          # some tests start the launchers without JAVA_HOME and PATH
          mkdir -p /usr/lib/jvm
          ln -s "$JAVA_HOME" /usr/lib/jvm/temurin-25
      - run: .ci/run
        timeout-minutes: 80 # leaves time for the upload
      - name: Upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: |
            build/tests/ci
            interop/target/screenshots
          retention-days: 14
