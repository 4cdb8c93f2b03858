# One run in four shards. Copy this file to .github/workflows/ of a project that has installed Idemproof, and make the
# job `merge` the required check. See docs/guides/shards.md.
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
      - name: Run the shard
        run: npx idemproof run target.yaml --shard "$SHARD" --run-name "$GITHUB_RUN_ID" --report-dir reports/shard
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          # "Re-run failed jobs" adds an artifact, so the merge still sees the earlier result.
          name: idemproof-shard-${{ matrix.shard }}-attempt-${{ github.run_attempt }}
          path: reports/shard
  merge:
    needs: shard
    # GitHub counts a skipped required check as passed, so this job runs whatever became of the shards.
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions: { contents: read, actions: read }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: idemproof-shard-*, path: reports/shards }
      - run: npx idemproof merge reports/shards --report-dir reports/merged
      # "Re-run all jobs" removes the earlier artifacts. A race that showed once must not pass at the second try.
      - name: Check that no earlier failure is lost
        if: github.run_attempt != '1'
        shell: bash
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          failed='.jobs[] | select(any(.steps[]?; .name == "Run the shard" and .conclusion == "failure")) | .run_attempt'
          jobs="repos/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID/jobs?filter=all"
          first=$(gh api --paginate "$jobs" --jq "$failed" | sort -n | sed -n 1p)
          if [ -n "$first" ] && ! compgen -G "reports/shards/*-attempt-$first" >/dev/null; then
            echo "::error::A shard did not pass in attempt $first, and its results are gone. Read its log, and start a new run."
            exit 1
          fi
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: idemproof-report-attempt-${{ github.run_attempt }}
          path: reports/merged
