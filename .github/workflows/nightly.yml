name: Nightly

# What takes too long for every change: seeds that nobody has run yet, and all mutants from the first seed on.
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      minutes:
        description: How long each part is soaked
        type: number
        default: 20

permissions:
  contents: read

concurrency:
  group: nightly-${{ github.ref }}

defaults:
  run:
    # Unlike the default shell, this one also stops when the first command of a pipe fails.
    shell: bash

jobs:
  plan:
    name: Parts and seeds of tonight
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      parts: ${{ steps.plan.outputs.parts }}
      seed-base: ${{ steps.plan.outputs.seed-base }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      # One day has a million seeds of its own, so no two nights run the same one.
      - id: plan
        run: |
          parts="$(npx typekv parts --json | jq -c '. + ["production"]')"
          days="$(( $(date -u +%s) / 86400 ))"
          echo "parts=$parts" >> "$GITHUB_OUTPUT"
          echo "seed-base=$(( days * 1000000 ))" >> "$GITHUB_OUTPUT"

  soak:
    name: Soak ${{ matrix.part }}
    needs: plan
    runs-on: ubuntu-latest
    # A soak stops when its time is up, and abandons its last round. This limit leaves room for a longer manual run.
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    env:
      PART: ${{ matrix.part }}
      MINUTES: ${{ inputs.minutes || 20 }}
      SEED_BASE: ${{ needs.plan.outputs.seed-base }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: mkdir -p reports
      - name: Soak
        run: >-
          npx typekv soak --part "$PART" --minutes "$MINUTES" --solution reference
          --seed-base "$SEED_BASE" --json "reports/soak-$PART.json"
      - name: Keep the results and reports
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: soak-${{ matrix.part }}
          path: reports/
          if-no-files-found: ignore

  tests:
    name: The slowest tests
    runs-on: ubuntu-latest
    timeout-minutes: 240
    env:
      # Some tests need a browser. Ubuntu has Chromium only as a snap, but the runner comes with Chrome.
      CHROMIUM: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - name: Allow bubblewrap to create namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/run nightly

  zoo:
    name: All mutants
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: mkdir -p reports
      - run: npx typekv zoo --json reports/zoo.json
      - name: Keep the results
        if: always()
        uses: actions/upload-artifact@v6
        with:
          name: zoo
          path: reports/
          if-no-files-found: ignore
