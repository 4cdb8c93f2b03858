name: ci
on:
  push:
  pull_request:
  # Each night, and when started by hand, the jobs run `.ci/run all`.
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
env:
  EXTENT: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || '' }}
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
          - { os: ubuntu, steps: check python test, minutes: 15 }
          - { os: macos, steps: test, minutes: 15 }
          - { os: ubuntu, steps: integration, minutes: 90 }
          - { os: ubuntu, steps: long, minutes: 60 }
          - { os: ubuntu, steps: zoo clients shapes, minutes: 45 }
          - { os: ubuntu, steps: journeys, minutes: 45 }
          - { os: ubuntu, steps: mutants, minutes: 60 }
          - { os: ubuntu, steps: planted, minutes: 30 }
          - { os: ubuntu, steps: applications, minutes: 90 }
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
      - run: .ci/run ${{ env.EXTENT }} ${{ matrix.job.steps }}
      - if: matrix.job.os == 'macos'
        run: npm run test:integration -- dist/harness/service/sandbox
  action:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - uses: ./
        with:
          target: targets/reference
          arguments: --quick --only retry-after-answer
