# Tests kts on Linux, macOS and Windows, and builds the files of a release. Nothing is published.
name: build

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      # A release, which is a tag, gets the full level.
      - run: .ci/run ${{ github.ref_type == 'tag' && '--full' || '' }}

  platform:
    name: ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { target: linux-x64, runner: ubuntu-24.04 }
          - { target: linux-arm64, runner: ubuntu-24.04-arm }
          - { target: darwin-arm64, runner: macos-15 }
          - { target: darwin-x64, runner: macos-15-intel }
          - { target: win-x64, runner: windows-2025 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - uses: actions/setup-python@v6
        with: { python-version: '3.13' }
      - run: npm run test:portable
      - name: The tour, with the package
        run: node test/e2e/platforms/tour.mjs
      - name: The tour on Node 22 and with the executable, and the wheel
        run: npm run test:platforms -- --required node22 executable wheel
      # An artifact loses its files' permissions, and an archive keeps them.
      - name: Archive the executable
        run: tar -czf release/kts-${{ matrix.target }}.tar.gz -C release/${{ matrix.target }} .
      - uses: actions/upload-artifact@v4
        with:
          name: kts-${{ matrix.target }}
          path: |
            release/*.tar.gz
            release/*.whl
          if-no-files-found: error

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - run: npm run test:platforms -- --required bun deno image
      - name: Build the npm package, the image and the chart
        run: |
          mkdir -p release
          npm pack --pack-destination release
          npm run build:client
          npm run build:image
          docker save --output release/kts-image.tar kts
          helm package deploy/helm/kts --destination release/chart
      - uses: actions/upload-artifact@v4
        with:
          name: kts-package
          path: release
          if-no-files-found: error
