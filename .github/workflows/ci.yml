name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  gate:
    strategy:
      fail-fast: false
      matrix:
        node: ["26", "latest"]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/run
  publish:
    if: github.event_name == 'push' && startsWith(github.ref, 'refs/tags/v')
    needs: gate
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write # npm trusts this workflow by its file's name, so there is no token: see CONTRIBUTING.md
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      # The first version is published by hand, before its tag is pushed.
      - run: |
          if [ -n "$(npm view "paxos-tui@${GITHUB_REF_NAME#v}" version 2>/dev/null)" ]; then
            echo "$GITHUB_REF_NAME is in the registry already"
          else
            npm publish
          fi
  pages:
    if: github.event_name == 'push' && startsWith(github.ref, 'refs/tags/v')
    needs: gate
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages # must allow the tags v*: see docs/web-pages.md
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm run build:web -- site/index.html
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
      - id: deployment
        uses: actions/deploy-pages@v5
  macos:
    runs-on: macos-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/run
  windows:
    strategy:
      fail-fast: false
      matrix:
        node: ["26", "latest"]
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - run: npm test
      - run: npm pack
      - run: npm install -g (Get-Item paxos-tui-*.tgz).FullName
      - run: paxos-tui run2 --headless
      - run: node scripts/try-program.mjs "$(npm root -g)/paxos-tui"
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - run: npm run test:long
      # The fuzzer leaves out the tests that only pass a seed on to the programs that they start.
      - if: ${{ !cancelled() }}
        run: PAXOS_SEED=${{ github.run_number }} npx vitest run --project processes
  fuzz:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        machine: [1, 2, 3, 4, 5, 6, 7, 8] # each draws its own seeds
        include: # the tests whose seeds cost most get machines of their own, too
          - machine: 7
            only: test/tui/screen-checker test/terminal/random-hands.slow.test.ts test/cli/log-seeds.process.test.ts
          - machine: 8
            only: test/sim/random-user.test.ts test/sim/strokes-seeds.test.ts test/checker/lost-tails.test.ts
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run fuzz -- --minutes 330 ${{ matrix.only }}
