import { join } from "node:path";
import { expect, test } from "vitest";
import { zooTargets } from "../../harness/api/target/targets.ts";
import type { TargetFile } from "../../harness/model/target/target.ts";
import { readTarget } from "../../harness/target-file/target-file.ts";

/** The build does not copy target files, so they are read from the sources. */
const TARGETS = join(import.meta.dirname, "..", "..", "..", "targets");
/** The targets whose key records cannot be read. */
const WITHOUT_RECORDS: readonly string[] = ["process-local-store"];

/** The targets whose defect is in their own reconciler. */
const WITH_RECONCILER: readonly string[] = ["reconciler-completes-anyway", "reconciler-guesses"];
/** The targets whose defect needs no processor and no failpoints, so their files have neither. */
const WITHOUT_FAULTS: readonly string[] = [
  "amount-rounded",
  "busy-store-skips-key",
  "check-then-act",
  "claim-without-lease",
  "failed-key-taken-twice",
  "internal-header-obeyed",
  "invalid-requests-collide",
  "key-suffix-collides",
  "lease-ends-in-pool-queue",
  "lease-shorter-than-work",
  "lock-without-second-look",
  "long-answer-cut",
  "no-fingerprint",
  "original-headers-lost",
  "process-local-store",
  "rate-limit-stored",
  "receipt-appended-again",
  "rejection-overwrites-record",
  "scope-by-token",
  "scope-without-caller",
  "server-error-stored",
  "total-per-delivery",
  "validation-error-blocks-key",
];
/** The targets whose clock depends on the number of the replica. */
const WITH_REPLICA_ONLY: readonly string[] = ["lease-on-app-clock"];

/** The changes to the correct target file that each defect needs. */
const OWN_DIFFERENCES: Readonly<Record<string, (file: TargetFile) => TargetFile>> = {
  "busy-store-skips-key": withSmallPool,
  "lease-ends-in-pool-queue": withSmallPool,
  // The reconciler must look at a key with an unknown outcome before the client retries.
  "reconciler-guesses": (file) => ({
    ...file,
    start: { ...startOf(file), env: { ...startOf(file).env, RECONCILE_EVERY_MS: "50" } },
  }),
  "internal-header-obeyed": (file) => ({
    ...file,
    contract: { ...file.contract, internalHeaders: ["idempotency-replayed", "x-replay"] },
  }),
  // Without `large`, the responses are too short to show the defect.
  "long-answer-cut": (file) => ({
    ...file,
    operations: Object.fromEntries(
      Object.entries(file.operations).map(([name, operation]) => [
        name,
        { ...operation, large: { headers: { "lab-answer-bytes": "16384" } } },
      ]),
    ),
  }),
  "receipt-appended-again": (file) => ({
    ...file,
    start: { ...startOf(file), env: { ...startOf(file).env, RECEIPTS: "${scratch}/receipts" } },
  }),
  // This target's ledger is correct, so only a total shows the defect.
  "total-per-delivery": (file) => ({
    ...file,
    totals: {
      sql: "select reference as operation, count(*) as receipts from ledger join receipts on ledger_id = ledger.id group by 1",
      on: "postgres",
    },
  }),
  "total-applied-twice": (file) => ({
    ...file,
    totals: { sql: "select reference as operation, sum(change) as stock from stock_moves group by 1", on: "postgres" },
  }),
  "balance-outside-commit": (file) => ({
    ...file,
    start: { ...startOf(file), env: { ...startOf(file).env, REDIS_URL: "${redis}" } },
  }),
  // This target has no `effects` query. The database's change stream shows its defect.
  "outbox-per-delivery": ({ effects: _, ...file }) => file,
  // This defect needs a second endpoint.
  "inbox-shared-by-endpoints": (file) => ({
    ...file,
    deliveries: { ...file.deliveries, "invoice-paid": expect.objectContaining({ webhook: "POST /hooks/invoices" }) },
    operations: { ...file.operations, "invoice-paid": expect.anything() },
  }),
  "release-on-timeout": (file) => ({ ...file, processor: { honoursKeys: false } }),
  // The cleanup runs so often, and slow work is so slow, that every slow claim is deleted.
  "cleanup-deletes-live-claim": (file) => ({
    ...file,
    start: { ...startOf(file), env: { ...startOf(file).env, CLEAN_UP_EVERY_MS: "20", RETENTION_MS: "12000" } },
    operations: Object.fromEntries(
      Object.entries(file.operations).map(([name, operation]) => [
        name,
        { ...operation, slow: { headers: { "lab-work-ms": "450" }, ms: 450 } },
      ]),
    ),
    contract: { ...file.contract, retentionMs: 12_000 },
  }),
};

const reference = withoutBenchParts(
  withoutCapture(withoutRedeploy((await readTarget(join(TARGETS, "reference"))).file)),
);
const zoo = await zooTargets();
/** These targets have one operation and no reconciler, so that `fuzz` spends its time on their defect. */
const FOR_FUZZ = zoo.filter(({ fuzzSeed }) => fuzzSeed !== undefined).map(({ id }) => id);

const inboxes = {
  webhook: (await readTarget(join(TARGETS, "stores", "inbox-webhook"))).file,
  queue: (await readTarget(join(TARGETS, "stores", "inbox-broker"))).file,
};
const zooFiles = await Promise.all(zoo.map(async ({ id, path }) => ({ id, file: (await readTarget(path)).file })));
const isReceiver = ({ file }: (typeof zooFiles)[number]): boolean => file.deliveries !== undefined;

test.each(zooFiles.filter(isReceiver))(
  "the file of $id differs from the correct inbox only in its name",
  ({ id, file }) => {
    const hasQueue = Object.values(file.deliveries ?? {}).some(({ queue }) => queue !== undefined);
    const correct = { ...inboxes[hasQueue ? "queue" : "webhook"], name: id };
    expect(file).toEqual(OWN_DIFFERENCES[id]?.(correct) ?? correct);
  },
);

/** The targets with a defect in another store. Each has the correct target's file, with its own name and command. */
const OF_STORES: Readonly<Record<string, string>> = {
  "scope-without-resource": "../reference/capture.yaml",
  "state-checked-before-key": "../reference/capture.yaml",
  "affected-rows-misread": "mysql",
  "cache-decides": "redis-before-postgres",
  "collation-folds-keys": "mysql",
  "expiry-in-second-step": "redis-expiry",
  "insert-ignore-truncates": "mysql",
  "key-ends-with-job": "job-queue",
  "region-decides": "sharded",
  "resharded-between-retries": "sharded",
  "snapshot-hides-winner": "mysql",
};

test.each(zooFiles.filter(({ id }) => id in OF_STORES))(
  "the file of $id differs from that of the correct target only in its name and command",
  async ({ id, file }) => {
    const correct = (await readTarget(join(TARGETS, "stores", OF_STORES[id] ?? ""))).file;
    const start = { ...startOf(correct), command: `exec node ../../../dist/targets/zoo/${id}/server.js` };
    // This target's defect is that its second version has a different number of databases.
    const own = id === "resharded-between-retries" ? { redeploy: { env: { SHARDS: "1" } } } : {};
    expect(file).toEqual({ ...correct, name: id, start: { ...start, ...own } });
  },
);

/** The targets whose defect needs a fault that the store proxy injects at a statement. */
const OF_STATEMENTS: Readonly<Record<string, string>> = {
  "redis-write-resent": "redis-wallet",
  "second-database-skipped": "two-databases",
  "statement-retried-alone": "deadlock-retry",
};

test.each(Object.entries(OF_STATEMENTS))(
  "the file of %s differs from that of %s only in its name",
  async (id, twin) => {
    const correct = (await readTarget(join(TARGETS, "stores", twin))).file;
    expect((await readTarget(join(TARGETS, "zoo", id))).file).toEqual({ ...correct, name: id });
  },
);

/** The example of each target with a job, and the process that has its defect. */
const OF_JOBS: Readonly<Record<string, readonly [example: string, process: string]>> = {
  "consumer-without-inbox": ["kafka", "consumer"],
  "job-done-before-work": ["celery", "worker"],
  "job-outside-commit": ["pg-boss", "api"],
  "job-repeats-steps": ["bullmq", "worker"],
};

test.each(Object.entries(OF_JOBS))(
  "the file of %s differs from its example only in its name and one command",
  async (id, [example, process]) => {
    const correct = (await readTarget(join(TARGETS, "examples", "jobs", example))).file;
    const command = expect.stringContaining(`zoo/${id}`);
    const own = process === "api" ? { command } : { beside: { ...startOf(correct).beside, [process]: command } };
    const start = { ...startOf(correct), directory: `../../examples/jobs/${example}`, ...own };
    expect((await readTarget(join(TARGETS, "zoo", id))).file).toEqual({ ...correct, name: id, start });
  },
);

test("the file of claim-lasts-a-day differs from that of the correct target only in its name and settings", async () => {
  const correct = (await readTarget(join(TARGETS, "stores", "expiring-claims"))).file;
  const { EXPIRES_MS: _, LEASE_MS: __, ...env } = startOf(correct).env;
  const { file } = await readTarget(join(TARGETS, "zoo", "claim-lasts-a-day"));
  expect(file).toEqual({ ...correct, name: "claim-lasts-a-day", start: { ...startOf(correct), env } });
});

/** The targets without keys are copies of the box office example. */
const isKeyless = ({ file }: (typeof zooFiles)[number]): boolean => file.related !== undefined;

test.each(zooFiles.filter(isKeyless))(
  "the file of $id has only its name and parts of the box office's file",
  async ({ file: { name: _, callers, ...file } }) => {
    const correct = (await readTarget(join(TARGETS, "examples", "box-office"))).file;
    expect(correct).toMatchObject(file.operations["ann-books"] === undefined ? file : { ...file, callers });
    expect(file.start).toEqual(correct.start);
  },
);

const hasDependencies = ({ id, file }: (typeof zooFiles)[number]): boolean =>
  file.dependencies !== undefined && !(id in OF_JOBS);

test.each(zooFiles.filter(hasDependencies))(
  "the file of $id differs from the example only in its name",
  async ({ id, file }) => {
    const ofStripe = file.dependencies?.["stripe"]?.webhook === undefined ? "payments" : "checkout";
    const example = "book" in file.operations ? "bookings" : ofStripe;
    const correct = (await readTarget(join(TARGETS, "examples", example))).file;
    // A shop with a webhook has only the operation that its defect needs.
    const needed = Object.entries(correct.operations).filter(
      ([name]) => example === "payments" || name in file.operations,
    );
    expect(file).toEqual({ ...correct, name: id, operations: Object.fromEntries(needed) });
  },
);

test.each(
  zooFiles.filter(
    (one) =>
      !isReceiver(one) &&
      !isKeyless(one) &&
      !hasDependencies(one) &&
      !(one.id in OF_STORES) &&
      !(one.id in OF_STATEMENTS) &&
      !(one.id in OF_JOBS) &&
      one.id !== "claim-lasts-a-day" &&
      !FOR_FUZZ.includes(one.id),
  ),
)(
  "the file of $id differs from the reference only in its name, its commands, and what its defect needs",
  ({ id, file }) => {
    const { [id]: own = (same: TargetFile) => same } = OWN_DIFFERENCES;
    expect(file).toEqual({ ...own(expectedOf(id)), name: id });
  },
);

/** Shrinks the connection pool, so that a low rate overloads the target. */
function withSmallPool(file: TargetFile): TargetFile {
  return { ...file, load: { env: { POOL_SIZE: "2", RETENTION_MS: "600000" }, retentionMs: 600_000 } };
}

/** Removes the operation `capture`. Targets whose defect needs a setup are based on capture.yaml instead. */
function withoutCapture({ operations: { capture: _, ...operations }, ...file }: TargetFile): TargetFile {
  return { ...file, operations };
}

/** The zoo has no second version to deploy. */
function withoutRedeploy(file: TargetFile): TargetFile {
  const { redeploy: _, ...start } = startOf(file);
  return { ...file, start };
}

function expectedOf(id: string): TargetFile {
  const { records, ...rest } = ofKind(id);
  const start = { ...startOf(rest), command: `exec node ../../../dist/targets/zoo/${id}/server.js` };
  return { ...rest, ...(records && !WITHOUT_RECORDS.includes(id) ? { records } : {}), start };
}

function ofKind(id: string): TargetFile {
  if (WITHOUT_FAULTS.includes(id)) return withoutFaults([]);
  if (WITH_REPLICA_ONLY.includes(id)) return withoutFaults(["REPLICA"]);
  const folder = WITH_RECONCILER.includes(id) ? `zoo/${id}` : "reference";
  const beside = { reconciler: `exec node ../../../dist/targets/${folder}/reconciler.js` };
  return { ...reference, start: { ...startOf(reference), beside } };
}

/** Returns the reference's file without the parts for fault scenarios. `kept` lists the settings to keep. */
function withoutFaults(kept: readonly string[]): TargetFile {
  const { "create-charge": _, ...operations } = reference.operations;
  const start = startOf(reference);
  const settings = Object.entries(start.env).filter(([name]) => !FAULT_SETTINGS.includes(name) || kept.includes(name));
  const { levels: ___, ...contract } = reference.contract;
  return {
    ...reference,
    contract,
    operations: Object.fromEntries(
      Object.entries(operations).map(([name, { failpoints: __, ...operation }]) => [name, operation]),
    ),
    start: { ...start, env: Object.fromEntries(settings), beside: {} },
  };
}

const FAULT_SETTINGS: readonly string[] = [
  "PROCESSOR_URL",
  "PROCESSOR_TIMEOUT_MS",
  "RECONCILE_EVERY_MS",
  "FAILPOINTS_URL",
  "REPLICA",
];

function startOf({ start }: Pick<TargetFile, "start">): NonNullable<TargetFile["start"]> {
  if (start === undefined) throw new Error("the target file of the reference has no start");
  return start;
}

/** The zoo needs no entries for a bench or a load. */
function withoutBenchParts({ records, load: _load, ...file }: TargetFile): TargetFile {
  if (records === undefined || !("sql" in records)) throw new Error("the records of the reference are read by SQL");
  const { fill: _, ...read } = records;
  const operations = Object.entries(file.operations).map(([name, { baseline: __, large: ___, ...operation }]) => [
    name,
    operation,
  ]);
  return { ...file, records: read, operations: Object.fromEntries(operations) };
}
