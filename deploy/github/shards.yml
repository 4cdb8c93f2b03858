# One run in four shards. Copy this file to .github/workflows/ of a project that has installed Idemproof, and make the
# job `merge` the required check. See docs/shards.md.
name: idemproof
on: [push, pull_request]
permissions: { contents: read }
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      # The merge needs every shard, also after one has failed.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - run: npx idemproof run target.yaml --shard "$SHARD" --run-name "$GITHUB_RUN_ID" --report-dir reports/shard
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          # A job that is run again adds an artifact, so the merge still sees the earlier result.
          name: idemproof-shard-${{ matrix.shard }}-attempt-${{ github.run_attempt }}
          path: reports/shard
  merge:
    needs: shard
    # GitHub counts a skipped required check as passed, so this job runs whatever became of the shards.
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v5
        with: { pattern: idemproof-shard-*, path: reports/shards }
      - run: npx idemproof merge reports/shards --report-dir reports/merged
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: idemproof-report-attempt-${{ github.run_attempt }}
          path: reports/merged
