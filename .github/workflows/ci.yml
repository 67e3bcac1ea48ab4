name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new push to a pull request cancels the run of the old one. On main, a run that has started finishes,
# but GitHub keeps only the newest run that waits. So after several quick pushes, some commits are not checked.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    name: ${{ matrix.name }} ${{ matrix.shard }}/3
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        name: [Main, Grader]
        shard: [1, 2, 3]
        include:
          - { name: Main, command: bash .ci/run }
          - { name: Grader, command: bash .ci/run grader }
    env:
      # Ubuntu has Chromium only as a snap.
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
      - run: ${{ matrix.command }} --shard ${{ matrix.shard }}/3
      - name: Keep the reports of failures
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-${{ matrix.name }}-${{ matrix.shard }}
          path: reports/
          if-no-files-found: ignore

  product:
    name: Product ${{ matrix.shard }}/2
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    # The tests use Debian's browsers, Django and WordPress. Ubuntu has other versions, and its browsers are snaps.
    container:
      image: node:26-bookworm
      # Tests stop detached processes, which an init process must reap. bubblewrap creates namespaces.
      options: --init --privileged --shm-size=2g
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Let the container's user read the repository
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # Firefox refuses to run as root in the home folder of another user.
      - run: HOME=/root bash .ci/run product --shard ${{ matrix.shard }}/2
      - name: Keep the reports of failures
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-Product-${{ matrix.shard }}
          path: reports/
          if-no-files-found: ignore

  wine:
    name: Node for Windows, under Wine ${{ matrix.shard }}/2
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    # The job is written for the Wine of Debian 12.
    container: node:26-bookworm
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Let the container's user read the repository
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run windows --shard ${{ matrix.shard }}/2

  # Each step has one command, because PowerShell reports only the exit code of the last one.
  student:
    name: A student's project, ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    env:
      # Outside of the checkout, so that the project finds none of its packages.
      PROJECT: ${{ github.workspace }}/../my-kv
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: npx typekv pack --out ../typekv.tgz
      - name: Make a project with a complete solution
        working-directory: ${{ github.workspace }}/..
        run: npx --yes ./typekv.tgz init my-kv --from "${{ github.workspace }}/reference"
      - run: npm run grade lab2b
        working-directory: ${{ env.PROJECT }}
      - name: Grade all parts, including the optional ones
        run: npx typekv parts --json | jq --join-output 'join(" ")' | xargs npx typekv grade
        shell: bash
        working-directory: ${{ env.PROJECT }}
      - run: npx typekv cluster --detach
        working-directory: ${{ env.PROJECT }}
      - run: npx typekv kv put greeting hello
        working-directory: ${{ env.PROJECT }}
      - run: test "$(npx typekv kv get greeting)" = hello
        shell: bash
        working-directory: ${{ env.PROJECT }}
      - run: npx typekv cluster stop
        working-directory: ${{ env.PROJECT }}
      - name: Grade it as an instructor does
        run: npx typekv class ../my-kv --parts lab1 --seeds 1 --allow-no-sandbox --out ../class
      - name: Print the output of the cluster
        if: failure()
        run: cat ../my-kv/.cluster/output.txt
