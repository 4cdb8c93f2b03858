name: ci
on: [push, pull_request]
permissions: { contents: read }
jobs:
  test:
    name: ${{ matrix.job.steps }} (${{ matrix.job.os }}, Node.js ${{ matrix.node }})
    runs-on: ${{ matrix.job.os }}-latest
    timeout-minutes: ${{ matrix.job.minutes }}
    strategy:
      fail-fast: false
      matrix:
        node: [20.19, 24]
        job:
          - { os: ubuntu, steps: check test, minutes: 15 }
          - { os: macos, steps: test, minutes: 15 }
          - { os: ubuntu, steps: integration, minutes: 30 }
          - { os: ubuntu, steps: long, minutes: 35 }
          - { os: ubuntu, steps: zoo clients shapes applications, minutes: 45 }
          - { os: ubuntu, steps: install docker, minutes: 25 }
          - { os: ubuntu, steps: kubernetes, minutes: 15 }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - if: matrix.job.steps == 'kubernetes'
        uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ matrix.job.steps }}
  action:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - uses: ./
        with:
          target: targets/reference
          arguments: --quick --only retry-after-answer
