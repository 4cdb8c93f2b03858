/**
 * The tests that the default run of CI leaves to `.ci/run all`. Paths have no `.test.ts`. List a test only if the default
 * run has another one that fails when the same fault, invariant, or report format breaks. Never list a test that protects
 * the data or the secrets of users, or the files of earlier releases.
 */

export const NIGHTLY_FILES: readonly string[] = [
  "harness/bench/storage.long",
  "harness/cli/job-examples.long",
  "harness/cli/tutorial.long",
  "harness/dev/benchmarks/burst.long",
  "harness/dev/benchmarks/check.long",
  "harness/dev/benchmarks/explore.long",
  "harness/dev/benchmarks/load.long",
  "harness/dev/shapes/sqlite-balance.integration",
  "harness/init/workflow/workflow.long",
  "harness/journeys/record/suite/python-clients.long",
];

/** Of each list, the seed draws one file that runs. These files start many whole commands. */
export const FILES_IN_TURNS: readonly (readonly string[])[] = [
  [
    "harness/init/operations/writes.integration",
    "harness/init/recovery/observation.integration",
    "harness/init/guessing/second-source.integration",
    "harness/init/webhooks/objects.integration",
    "harness/init/keyless/keyless.integration",
  ],
  ["harness/init/templates/forms.integration", "harness/init/proposal/key-search.integration"],
  ["related", "command-runs", "due-items"].map((one) => `harness/runner/trials/related/${one}.integration`),
  ["harness/cli/merge.integration", "harness/cli/replay.integration", "harness/api/minimise/minimise.integration"],
  [
    "harness/runner/faults/recovery-check.integration",
    "harness/runner/sending/operation-setups.integration",
    "harness/runner/work/work.integration",
    "harness/cli/sqlite.integration",
    "harness/judge/invariants/refusal-is-true.integration",
  ],
  [
    "harness/api/run/failure-watch.integration",
    "harness/runner/tables/watch-tables.integration",
    "harness/dev/shapes/late-commit.integration",
    "harness/dev/shapes/service/service.integration",
  ],
  ["harness/contracts/profiles.integration", "harness/dev/testing/misbehaving.integration"],
  ["own-causes", "large-services", "trials/retry-races"].map((one) => `harness/journeys/${one}.integration`),
  ["life/key-life", "fuzz/fuzz"].map((one) => `harness/journeys/trials/${one}.integration`),
  ["true-pass", "trials/keys/key-checks"].map((one) => `harness/journeys/${one}.integration`),
  ["cli/lines", "judge/fit/contract-fit", "init/journeys/journeys"].map((one) => `harness/${one}.integration`),

  ["harness/load/command/traffic.long", "harness/load/command/watching.long", "harness/load/command/keyless.long"],
  ["harness/init/init.long", "harness/cli/again.long", "harness/cli/without-failpoints.long"],
  ["harness/cli/again-keep.long", "harness/cli/keep.long"],
  ["harness/init/sources.long", "harness/init/proposal/propose.long"],
  ["harness/cli/late-calls.long", "harness/runner/trials/stripe/flows.long"],
  ["harness/cli/first-run.long", "harness/cli/run-choices.long", "targets/stores/stores.long"],
  ["harness/cli/box-office.long", "harness/cli/dependencies.long", "harness/cli/examples.long"],
];

/**
 * A text leaves out the tests that have it in their names, so no other file of the suite may have it. Of a list, the seed
 * draws one that runs: its tests must be stable, and cost about the same.
 */
export const NIGHTLY_TESTS: Readonly<Record<string, readonly (string | readonly string[])[]>> = {
  "harness/cli/lines.integration": [["about a repeat names its line", "has no line with start.lines: false"]],
  "harness/init/journeys/journeys.integration": [
    ["that fails ends init", "that hangs ends init", "that sends nothing ends init"],
  ],
  "harness/journeys/journeys.integration": [
    ["check-then-pay", "last-seat-sold-twice", "refused-buyer-pays", "box-office"].map(
      (one) => `${one} has the same verdict on restored`,
    ),
    ["that fails ends its journey", "that hangs ends its journey", "that sends nothing ends its journey"],
    ["keys in memory are tested with a restart", "also behind a rate limit", "that equal plays write differently"],
  ],
  "harness/environment/migration/migration-cache.integration": [
    "with `cache: false`",
    "stores its own port is not cloned",
  ],
  "harness/journeys/large-services.integration": [
    "an installer with a slow restart",
    ["a short link cost no route", "that noise hides no race"],
  ],
  "harness/journeys/earned-ticks.integration": [["after every third error", "after its trial has ended"]],
  "harness/journeys/trials/life/key-life.integration": [
    "the times of a contract fail",
    "the end of a key is judged",
    "the life of a key in",
    "a journey's deadlock fails",
  ],
  "harness/journeys/trials/fuzz/fuzz.integration": [
    "a journey to takeover-ignores-payload",
    "a journey to token-restarts-after-release",
    ["a journey to takeover-only-once", "that was not drawn is a limit"],
  ],
  "harness/journeys/providers.integration": [
    ["without provider keys", "must cover each field", "must renew its lease"],
  ],
  "harness/journeys/mocks.integration": [
    ["gets lines with which it passes", "own mock passes", "leaves only that route undecided"],
  ],
  "harness/init/start/given-command.integration": [["starts without the migration", "starts with the options alone"]],
  "harness/journeys/own-causes.integration": [
    "each route of the club fails",
    "waits for a sweep is a",
    "signs up later",
  ],
  "harness/journeys/races.integration": [
    ["races fail for a distant limit", "with locks, these races pass", "each step of a held race"],
  ],
  "harness/journeys/record/suite/suite.integration": [
    "the suite runs again only when",
    "still gives its requests",
    "a suite on another database",
    "that a command is a suite",
  ],
  "harness/journeys/true-pass.integration": [
    "no broken route passes",
    ["each defect of the studio fails", "the repaired studio passes"],
    ["the tries of a job need no answer", "while the snapshot lists it"],
  ],
  "harness/journeys/slow-services.long": ["the delayed job of an earlier request"],
  "harness/init/journeys/recording.long": ["Playwright script becomes", "pytest file becomes"],
  "harness/api/run/fit-run.integration": [["a slow service passes without a flag", "the budget ends a scenario"]],
  "harness/api/index.integration": [["at the first 'step'", "at the first 'scenario'"]],
  "harness/api/load/deadline.integration": [
    ["waits in a queue without limit", "keeps the duplicates of such a service", "a slow query left unjudged"],
  ],
  "harness/api/run/repeats.integration": [
    ["a scenario without responses is repeated", "a violation in a repeat", "a run that has failed is not repeated"],
  ],
  "harness/cli/action.integration": [['repository "ann/tool"', 'repository ""']],
  "harness/cli/crash.integration": [
    ["an uncaught error exits with 5", "an unhandled rejection exits with 5"],
    ["an uncaught error in a call", "a full heap in a call"],
  ],
  "harness/init/start/project.integration": [
    [
      "init learns the path and the request",
      "a SQLite file of the first request",
      "a saved event becomes a signed delivery",
      "a caller's setup runs once for all operations",
    ],
  ],
  "harness/cli/merge.integration": [
    ["a later pass never hides", "a killed shard of an API", "operations and deliveries are merged apart"],
    "the shards of a load add up",
  ],
  "harness/cli/replay.integration": ["a replay against a repaired target", "an interrupted replay"],
  "harness/cli/zoo/zoo.integration": ["with --seeds"],
  "harness/dev/kubernetes/jobs.integration": [
    ["one pod for each shard", "a failed shard is not started again", "a killed pod is started again"],
    "the pods of a load",
  ],
  "harness/dev/shapes/service/service.integration": [
    ["on PostgreSQL, the tally", "on MySQL, the tally", "on SQLite, the tally"],
  ],
  "harness/dev/testing/misbehaving.integration": ["stops responding during a run"],
  "harness/judge/invariants/refusal-is-true.integration": [
    ["the defect payment-first", "the defect payment-before-key", "the defect items-kept"],
  ],
  "harness/runner/faults/recovery-check.integration": [
    ["dead-connections passes", "slow-reconnect passes", "retries a refused statement"],
    ["the lock of a frozen replica", "the same lock violates"],
    ["so lease gets the verdict", "so lease-without-fence gets the verdict"],
  ],
  "harness/runner/trials/related/related.integration": [
    ["correct receivers of one fact", "receivers that skip stale events"],
    ["each way to take effect twice", "an old event that wins"],
    "late work that names no object",
  ],
  "harness/runner/second-try/second-try.integration": [
    ["only while its tables are watched", "does not start behind the store proxy", "also fails without the watching"],
  ],
  "harness/runner/sending/operation-setups.integration": [
    ["a correct capture", "a correct cancel", "a correct transfer"],
    ["a capture with the defect", "the defect route-only", "a transfer with the defect", "the defect never-recovers"],
  ],
  "harness/runner/tables/watch-tables.integration": [["with tables.undecided", "tables.count turns a warning"]],
  "harness/runner/work/work.integration": [
    ["the defect done-first", "the defect pays-first", "the defect no-claim"],
    ["without a limit, the job of a killed worker", "a job that names no operation"],
  ],

  "harness/bench/bench.long": [
    ["one operation in twenty is lost", "a second time after the last answers"],
    [
      "refused first uses count",
      "a conflict that waits until its key is free",
      "a stall counts for every request",
      "counts with the whole time limit",
      "load that is shed with 429",
      "load that is shed with 503",
    ],
    [
      "a bench whose generator was late",
      "a bench at a rate that",
      "pauses right before the end",
      "a bench whose target ends during",
      "a bench whose target ends after",
      "no request of a class could be sent",
    ],
    [
      "first use is compared with replay",
      "without books, the report says",
      "the reports cannot be written at the end",
      "only a threshold is missed",
    ],
    "the capacity is measured with and without keys",
    "measures an operation with a setup",
  ],
  "harness/bench/routes/route-bench.long": [
    ["each keyed route gets the price", "stays below the capacity", "fails a route that takes effect twice"],
  ],
  "harness/cli/any-api.long": [
    ['["form"] passes', '["jobs"] passes', '["jobs","xml"] passes'],
    ["keys-of-tokens", "amount-rounded", "key-ends-with-job", "unnamed-second-job"],
    ["endless-jobs", "failed-with-effect", "done-without-effect", "vanishing-jobs"],
  ],
  "harness/client/command/client.long": [
    [
      "that never ends",
      "sends 10,000 requests",
      "that sends nothing",
      "a client that does not start",
      "fails without a fault",
    ],
    ["a client may ask for its order", "in a batch, a refusal also hits", "the outcome can come from the output"],
  ],
  "harness/client/command/stutter.long": [["'no retries'", "'runs once'", "'hidden effect'", "'new keys'"]],
  "harness/cli/coverage.long": [
    ["race", "group", "stripe", "click", "scheduled", "ticket"].flatMap((row) =>
      ["run", "explore", "fuzz", "load"].map((one) => `the cell ${row} and ${one}`),
    ),
    ...["run", "explore", "fuzz", "load"].map((one) => `the cell job and ${one}`),
  ],
  "harness/cli/examples.long": ["for fastapi", "for django", "example for go", "for spring-boot"],
  "harness/cli/explore.long": ["explore passes a correct service", "ends before the minimum of interleavings"],
  "harness/cli/first-run.long": [
    ["before Toxiproxy is available", "if Toxiproxy is not available", "wait for Toxiproxy"],
  ],
  "harness/cli/fuzz.long": ["fuzz does not accuse the reference"],
  "harness/init/init.long": [["init describes zoo/check-then-act", "init describes reference"]],
  "harness/init/sources.long": [
    ["a curl command may send a form", "an answer 202 is followed", "a PUT that ignores keys"],
  ],
  "harness/load/command/load.long": [
    ["finds the capacity", "passes the reference with faults", "begins with a kill"],
    ["queues under overload", "shed load misses a threshold", "queue is longer than its retention"],
    [
      "one page of the effects",
      "finds the table of effects if",
      "reads only its own rows",
      "starts only the replicas that",
    ],
  ],
  "harness/load/command/keyless.long": [["no key is sent", "needs the effect", "leave its state unfinished"]],
  "harness/cli/keep.long": ["--keep ends everything"],
  "harness/cli/late-calls.long": [
    ["names: 'yes'", "names: 'no'"],
    ["a lost job fails", "a worker with a backlog loses nothing"],
  ],
  "harness/cli/matrix/matrix.long": ["--resume keeps"],
  "harness/cli/run-choices.long": [
    ["names orders-of-equal-requests", "names fault-before-commit", "names store-evicts", "names client-network"],
  ],
  "harness/cli/without-failpoints.long": [["a commit that failed is found", "a record completed outside"]],
  "harness/init/proposal/propose.long": [
    [
      "an outbox, a trail of attempts",
      "found by the id that it acts on",
      "of a double entry one row counts",
      "one row for two effects",
      "operations share one query",
      "a second effect only raises",
      "a stored request is never taken",
    ],
  ],
  "harness/dev/docs/guides.long": [
    ["clients", "dependencies", "interleavings", "promises", "starting", "webhooks"].map(guide),
    ["ci", "effects", "fix", "journeys", "keyless", "libraries", "load"].map(guide),
    ...["bench", "jobs", "shards"].map(guide),
  ],
  "harness/environment/killed.long": [
    ['behind: "starting PostgreSQL"', 'behind: "starting the replicas"', 'behind: "[1/1]"'],
    ["by SIGINT during a run", "by SIGTERM during a run", "attempts wait for it", "after the second signal"],
    ["while initdb runs", "while prepare hangs", "while the service is not ready", "the plain request has no answer"],
    ["PostgreSQL killed for good", "a PostgreSQL server of the user"],
  ],
  "harness/runner/trials/stripe/flows.long": [
    "with the Python SDK",
    "acts on none of the events",
    "a wrong secret makes",
  ],
  "targets/stores/stores.long": [
    [
      "the target mysql",
      "the target redis-before-postgres",
      "the target sharded",
      "the target inbox-webhook",
      "the target inbox-broker",
      "the service put-to-client-id",
      "the target redis-expiry",
    ],
  ],
};

function guide(name: string): string {
  return `the commands of guides/${name}.md`;
}
