# Tests kts on Linux, macOS and Windows, and builds the files of a release. A pushed tag also publishes them.
# CONTRIBUTING.md lists the repository settings that a release needs.
name: build

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  workflow_dispatch:

# Only the last two jobs can write. They run no code of this repository or of its dependencies.
permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.ref_type != 'tag' }}

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-python@v7
        with: { python-version: '3.15' }
      - uses: actions/setup-go@v7
        with: { go-version: '1.27', cache: false }
      # It installs MySQL, OpenSearch, SeaweedFS, Kerberos and Prometheus.
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      # The tutorials run as other users, who must be able to read the checkout, or in user namespaces.
      - name: Prepare the runner
        run: |
          sudo apt-get update -qq
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          chmod o+x "$HOME"
      # The tests of full disks and of the image's layout mount file systems, which needs root.
      # A release, which is a tag, gets the full level, and fails if anything is left out.
      - run: sudo --set-home --preserve-env env "PATH=$PATH" .ci/run ${{ github.ref_type == 'tag' && '--full --required' || '' }}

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
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-python@v7
        with: { python-version: '3.15' }
      - run: npm run ${{ runner.os == 'macOS' && 'test' || 'test:portable' }}
      - name: The tour, with the package
        run: node test/e2e/platforms/tour.mjs
      # Node.js does not support single executables on Intel Macs. The shell is Bash, because PowerShell can drop the `--`.
      - name: Test and build the executable and the wheel
        if: matrix.target != 'darwin-x64'
        shell: bash
        env:
          PYPI_NAME: ${{ vars.KTS_PYPI_NAME }}
        run: |
          npm run test:platforms -- --required executable wheel
          KTS_PYPI_NAME=$PYPI_NAME npm run build:release -- ${{ matrix.target }}
      - uses: actions/upload-artifact@v7
        if: matrix.target != 'darwin-x64'
        with:
          name: assets-${{ matrix.target }}
          path: |
            release/assets/*.tar.gz
            release/assets/*.whl
          if-no-files-found: error

  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm run test:platforms -- --required bun deno
      - run: npm run build:release -- packages chart
        env:
          KTS_NPM_NAME: ${{ vars.KTS_NPM_NAME }}
      - uses: actions/upload-artifact@v7
        with:
          name: assets-packages
          path: release/assets/*.tgz
          if-no-files-found: error
      - uses: actions/upload-artifact@v7
        with:
          name: description
          path: |
            release/notes.md
            release/image.txt
          if-no-files-found: error

  image:
    name: image-${{ matrix.arch }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm run test:platforms -- --required image
        if: matrix.arch == 'amd64'
      - run: npm run build:release -- image
      - name: Save the image
        env:
          ARCH: ${{ matrix.arch }}
        run: |
          image=$(cat release/image.txt)
          docker tag "$image" "$image-$ARCH"
          docker save --output "release/image-$ARCH.tar" "$image-$ARCH"
      - uses: actions/upload-artifact@v7
        if: github.ref_type == 'tag'
        with:
          name: image-${{ matrix.arch }}
          path: release/image-${{ matrix.arch }}.tar
          if-no-files-found: error

  # The runner has kind, kubectl, Helm and Maven.
  kubernetes:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      KTS_TEST_KUBE_CONTEXT: kind-kts
      KTS_TEST_IMAGE: kts:check
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - name: Start a cluster that has the image
        run: |
          docker build --tag "$KTS_TEST_IMAGE" .
          kind create cluster --name kts --wait 5m
          kind load docker-image "$KTS_TEST_IMAGE" --name kts
      - run: npm run test:platforms -- --required chart kubernetes

  # `checks` also builds the site. This build has the site's address, and fails early if Pages is not enabled.
  site:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/configure-pages@v6
        id: pages
      - run: npm run build:release -- site
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v5
        with: { path: site/dist, retention-days: 7 }

  release:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [checks, platform, packages, image, kubernetes, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # creates the release
      packages: write # pushes the image
      id-token: write # signs the provenance
      attestations: write # stores the provenance
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with: { pattern: assets-*, merge-multiple: true, path: assets }
      - uses: actions/download-artifact@v8
        with: { pattern: image-*, merge-multiple: true }
      - uses: actions/download-artifact@v8
        with: { name: description }
      - name: Write the checksums
        working-directory: assets
        run: sha256sum -- * > ../SHA256SUMS
      - uses: actions/attest@v4
        id: provenance
        with: { subject-checksums: SHA256SUMS }
      - name: Push the image
        id: image
        shell: bash
        run: |
          image=$(cat image.txt)
          name=${image%:*}
          docker login "${name%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for arch in amd64 arm64; do
            docker load --input "image-$arch.tar"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" --tag "$name:latest" "$image-amd64" "$image-arm64"
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq --raw-output .digest)
          printf 'name=%s\ndigest=%s\n' "$name" "$digest" >> "$GITHUB_OUTPUT"
          printf '\nImage: %s@%s\n' "$image" "$digest" >> notes.md
      - uses: actions/attest@v4
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      # This step is last, so that a release never names an image that is missing.
      - name: Create the release
        env:
          PROVENANCE: ${{ steps.provenance.outputs.bundle-path }}
        run: |
          cp "$PROVENANCE" provenance.sigstore.json
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "kts ${GITHUB_REF_NAME#v}" --notes-file notes.md \
            assets/* SHA256SUMS provenance.sigstore.json

  pages:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: deployment
