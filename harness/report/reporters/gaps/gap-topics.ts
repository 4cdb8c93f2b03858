/** Maps each kind of skip to what the check would have tested. For other kinds, reports print the skip's own reason. */
import type { Report } from "../../report.ts";
import { actingNameIn, type Evidence, keyTableIn, seesStatements, usesOtherDatabase } from "./gap-evidence.ts";

export type SkipKind = NonNullable<Report["scenarios"][number]["skipKind"]>;

/** The importance of a coverage gap. The report suggests the three highest-ranked gaps as next steps. */
export const RANKS = {
  /** The run saw behaviour that is harmful unless the user intends it. */
  suspect: 7,
  /** The run cannot see effects, or cannot inject faults. */
  blind: 6,
  /** The user's flags left scenarios out. */
  leftOut: 5,
  /** The run saw the service do something that it could not check. */
  seen: 4,
  /** The gap can hide harm in any service. */
  likely: 3,
  /** The gap can hide harm in many services. */
  possible: 2,
  /** The gap can hide a broken promise. */
  minor: 1,
  /** Nothing suggests that the service has this feature. It is never shown as a next step. */
  optional: 0,
};

/** The skips that come from the run's options, and that the target file cannot change. */
export const LEFT_OUT: readonly SkipKind[] = ["quick", "no-time", "no-objects", "rate-limit", "left-out", "bail"];

interface GapTopic {
  readonly topic: string;
  /** The flag or the target file line that adds the check. Absent if the check does not apply to this service. */
  readonly fix?: string;
  /** The flag that enables the check in a `--url` run, which has no target file. */
  readonly flag?: string;
  /** The name of the target file setting that enables the skipped scenarios. */
  readonly entry?: string;
  /** Default: `RANKS.optional`. */
  readonly rank?: number;
  /** Overrides the rank or the texts, based on what the run observed about the service. */
  readonly seen?: (evidence: Evidence) => Partial<Pick<GapTopic, "topic" | "fix" | "rank">> | undefined;
}

/**
 * The description of each coverage gap. Order matters: within a rank, the gaps that can hide the worst harm come first.
 */
export const GAP_TOPICS: Readonly<Partial<Record<SkipKind, GapTopic>>> = {
  "no-effects": {
    topic: "effects in the database",
    fix: 'effects: { sql: "select <column> as operation from <table>", on: postgres }',
    flag: "--effects 'GET <the list of the objects>'",
    rank: RANKS.blind,
    seen: ({ watched }) =>
      watched?.missesWrites
        ? {
            topic: "effects in a store that is not watched",
            fix: 'effects: { command: "<print the effects as JSON>" }',
          }
        : // A question already asks about the unclear write, and answering it is the next step.
          watched?.footprints?.some(({ role }) => role === "unclear")
          ? { rank: RANKS.optional }
          : undefined,
  },
  "not-started": {
    topic: "faults and pauses",
    fix: 'start: { command: "<start one replica>", … }',
    entry: "start",
    rank: RANKS.blind,
  },
  "no-calls": {
    topic: "outbound calls, if it makes any",
    fix: "dependencies: { stripe: { preset: stripe } }",
    entry: "dependencies",
    rank: RANKS.possible,
  },
  "only-failures": {
    topic: "requests that succeed",
    fix: "put one into `request`, and the fields that make it fail into `compensated`",
    rank: RANKS.blind,
  },
  bail: { topic: "scenarios after the first failure", fix: "run without --bail", rank: RANKS.leftOut },
  "no-time": { topic: "scenarios that had no time left", fix: "raise --budget", rank: RANKS.leftOut },
  "no-objects": {
    topic: "scenarios beyond the cap, which counts each request that writes",
    fix: "raise --max-objects",
    rank: RANKS.leftOut,
  },
  "rate-limit": {
    topic: "a retry after a 429",
    fix: "run without --rate-limit",
    flag: "run without --rate-limit",
    rank: RANKS.minor,
  },
  quick: {
    topic: "the long scenarios",
    fix: "run without --quick",
    rank: RANKS.leftOut,
    seen: ({ scenarios }) =>
      scenarios?.some(({ id, skipKind }) => id === "work-paused" && skipKind === "quick")
        ? { topic: "a worker that outlasts its lease, and the other long scenarios" }
        : undefined,
  },
  "no-comes-back": {
    topic: "the recovery of a job after a fault",
    fix: "work.comesBackMs: 5s, and start the worker with a shorter lease",
    entry: "work.comesBackMs",
    rank: RANKS.seen,
  },
  "one-worker": {
    topic: "two workers at one job",
    fix: "work.several: [<the worker's name>], if several may run",
    entry: "work.several",
    rank: RANKS.seen,
  },
  "no-work": { topic: "faults in jobs" },
  "one-replica": {
    topic: "races between replicas",
    fix: "start.replicas: 2",
    flag: "a second --url",
    entry: "start.replicas",
    rank: RANKS.likely,
  },
  "no-postgres": {
    topic: "PostgreSQL faults, if it uses PostgreSQL",
    fix: 'start.env: { DATABASE_URL: "${postgres}" }',
    entry: "${postgres}",
    rank: RANKS.likely,
    seen: (evidence) =>
      seesStatements(evidence) || usesOtherDatabase(evidence) ? { rank: RANKS.optional } : undefined,
  },
  "one-caller": {
    topic: "one key from two users",
    fix: "callers: { alice: { headers: … }, bob: { headers: … } }",
    flag: "--other-user 'authorization: …'",
    entry: "callers",
    rank: RANKS.likely,
  },
  "no-outcome": {
    topic: "a used key with another payload",
    fix: "operations.<name>.outcome: [/amount]",
    flag: "--outcome /amount",
    entry: "operations.<name>.outcome",
    rank: RANKS.likely,
  },
  "no-invalid": {
    topic: "a retry after a validation error",
    fix: "operations.<name>.invalid: { amount: -1 }",
    flag: `--invalid '{"amount":-1}'`,
    entry: "operations.<name>.invalid",
    rank: RANKS.possible,
  },
  "no-slow": {
    topic: "duplicates during a slow request",
    fix: "operations.<name>.slow: { headers: …, ms: 300 }",
    entry: "operations.<name>.slow",
    rank: RANKS.likely,
  },
  "no-fails": {
    topic: "a retry after a 5xx",
    fix: "operations.<name>.fails: { headers: … }",
    entry: "operations.<name>.fails",
    rank: RANKS.possible,
  },
  "no-records": {
    topic: "that key and effect commit together",
    fix: 'records: { sql: "select key, state from <table>", on: postgres }',
    rank: RANKS.possible,
    seen: (evidence) =>
      ifNamed(keyTableIn(evidence), (table) => ({
        fix: `records: { sql: "select <key> as key, <state> as state from ${table}", on: postgres }`,
      })),
  },
  "long-retention": {
    topic: "key expiry",
    fix: "contract.retentionMs: 10s, and start the service with that retention",
    entry: "contract.retentionMs",
    seen: (evidence) =>
      ifNamed(keyTableIn(evidence), (table) => ({ topic: `the expiry of keys in ${table}`, rank: RANKS.minor })),
  },
  "one-credential": {
    topic: "a retry with a renewed token",
    fix: "callers.<name>.also: [{ headers: … }]",
    flag: "--other-credential 'authorization: …'",
    entry: "callers.<name>.also",
    rank: RANKS.minor,
  },
  "one-operation": {
    topic: "your other endpoints, and one key on two of them",
    fix: "operations: { <second name>: … }",
    flag: "--other-request 'POST <another route>'",
    rank: RANKS.possible,
  },
  "no-failpoints": {
    topic: "faults in the middle of a request",
    fix: "operations.<name>.failpoints: { headers: …, phases: […] }",
    entry: "operations.<name>.failpoints",
    rank: RANKS.possible,
    seen: (evidence) =>
      seesStatements(evidence)
        ? { topic: "faults at steps that no statement shows, such as a background reconciler", rank: RANKS.optional }
        : undefined,
  },
  "no-setup": {
    topic: "operations on something that exists",
    fix: "operations.<name>.setup: { payment: { request: …, value: /id } }",
    entry: "operations.<name>.setup",
    seen: (evidence) =>
      ifNamed(actingNameIn(evidence), (name) => ({
        topic: `operations on something that exists, which the name ${name} suggests`,
        rank: RANKS.seen,
      })),
  },
  "no-query": {
    topic: "a used key with another query string",
    fix: "operations.<name>.query: channel=phone",
    flag: "--other-query channel=phone",
    entry: "operations.<name>.query",
  },
  "no-compensated": {
    topic: "the refund of a request that fails after its charge",
    fix: "operations.<name>.compensated: { <the fields that make it fail> }",
    entry: "operations.<name>.compensated",
  },
  "no-large": {
    topic: "the replay of a large response",
    fix: "operations.<name>.large: { body: … }",
    entry: "operations.<name>.large",
  },
  "no-spelling": {
    topic: "a retry that is serialized differently",
    fix: "operations.<name>.equal: [{ raw: … }]",
    entry: "operations.<name>.equal",
    rank: RANKS.minor,
  },
  "no-redeploy": { topic: "a retry across a deployment", fix: "start.redeploy: { env: … }", entry: "start.redeploy" },
  "no-totals": {
    topic: "sums such as a balance, if it keeps any",
    fix: "totals: { sql: …, on: postgres }",
    rank: RANKS.possible,
  },
  "no-effects-query": {
    topic: "that responses match the stored values",
    fix: "effects: { sql: …, on: postgres }",
    rank: RANKS.minor,
  },
  "no-faketime": { topic: "clock skew", fix: "apt-get install faketime", rank: RANKS.minor },
  "no-related": {
    topic: "several messages about one object",
    fix: "related.<name>.same: [<member>, <member>], or inOrder",
    entry: "related",
  },
  "no-such-group": { topic: "other kinds of groups" },
  "no-timestamps": { topic: "equal timestamps" },
  "no-deliveries": { topic: "webhooks and queues" },
  "no-late-calls": { topic: "calls after the response" },
  "only-processor": { topic: "other dependencies" },
  "no-second-call": { topic: "two provider calls for one resource" },
  unsigned: { topic: "signatures" },
  "no-store": { topic: "Redis or MySQL restarts" },
  "no-redis": { topic: "Redis faults" },
  "no-list": { topic: "batches" },
  "no-suffix": { topic: "key suffixes" },
  "no-such-step": { topic: "faults between steps that its requests lack, such as the takeover of a key" },
  "not-promised": { topic: "responses and time limits that its contract leaves open" },
};

function ifNamed<Words>(name: string | undefined, wordsFor: (name: string) => Words): Words | undefined {
  return name === undefined ? undefined : wordsFor(name);
}
