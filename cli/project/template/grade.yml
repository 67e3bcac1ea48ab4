name: Grade

on:
  push:
  workflow_dispatch:

permissions:
  contents: read

# A newer push replaces a grade that still runs.
concurrency:
  group: grade-${{ github.ref }}
  cancel-in-progress: true

env:
  # The labs that you have begun: lab1 lab2 lab3 lab4
  LABS: lab1

jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    defaults:
      run:
        # With this shell, a step also fails if a command before a pipe fails.
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: package.json
      - run: npm install --no-audit --no-fund
      - name: Grade
        run: |
          status=0
          npx typekv grade $LABS | tee results.txt || status=$?
          points=$(grep -E '^[0-9]+ of [0-9]+ points' results.txt || echo 'No result')
          { echo "### $points"; echo '~~~~~~text'; cat results.txt; echo '~~~~~~'; } >> "$GITHUB_STEP_SUMMARY"
          exit $status
      - name: Keep the reports of failures
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: reports/
          if-no-files-found: ignore
