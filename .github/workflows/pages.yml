name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# A deployment that has started is finished; of those that wait, only the newest one runs.
concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    name: Render the pages
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      # Pages are public even if the repository is not, and a fork may be the repository of a class.
      - name: Render the pages for students, without solutions
        run: npx typekv docs --output site
      - name: Render all pages, because everybody can read the reference here anyway
        if: github.event.repository.visibility == 'public' && !github.event.repository.fork
        run: npx typekv docs --output site --with-solutions
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site/

  deploy:
    name: Publish them
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
