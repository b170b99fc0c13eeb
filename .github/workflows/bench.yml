# Times the main branch beside the last release each week. Times on shared runners vary, so this job gates nothing;
# `npm run costs` in .ci/run does. The job's summary has the table.
name: bench

on:
  schedule:
    - cron: '41 3 * * 1'
  workflow_dispatch:
    inputs:
      against:
        description: The tag or commit to compare with, instead of the last release
        required: false

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  against-release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - name: Build the last release
        env:
          AGAINST: ${{ inputs.against }}
        run: |
          former=${AGAINST:-$(git describe --tags --abbrev=0 --match 'v*')}
          echo "## Compared with $former" >> "$GITHUB_STEP_SUMMARY"
          git worktree add --detach "$RUNNER_TEMP/former" "$former"
          node "$RUNNER_TEMP/former/scripts/setup.mjs"
      - name: Compare
        run: |
          npm run --silent bench -- --against "$RUNNER_TEMP/former" --only cpu-request,cpu-produce,cpu-fetch,start \
            --json bench.json | tee bench.txt
          { echo '```'; sed -n '/^The medians of/,$p' bench.txt; echo '```'; } >> "$GITHUB_STEP_SUMMARY"
      # Equal builds get this verdict in one row of 70, so it is a warning instead of a failure.
      - name: Warn about rows that were worse in every pass
        run: sed -n 's/^\(.*\)  worse$/::warning title=Slower than the last release::\1/p' bench.txt
      - uses: actions/upload-artifact@v7
        with: { name: bench, path: bench.json }
