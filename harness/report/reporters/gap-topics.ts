/** Names what a skipped check would have tested. For a kind without a topic, the reports print the skip's sentence. */
import type { Report } from "../report.ts";

export type SkipKind = NonNullable<Report["scenarios"][number]["skipKind"]>;

interface GapTopic {
  readonly topic: string;
  /** The flag, or the line of the target file, that adds the check. Left out: it does not apply to this service. */
  readonly fix?: string;
  /** The entry of the target file that enables scenarios. */
  readonly entry?: string;
}

/** The gaps that can hide the worst harm come first. */
export const GAP_TOPICS: Readonly<Partial<Record<SkipKind, GapTopic>>> = {
  "no-effects": {
    topic: "effects in the database",
    fix: 'effects: { sql: "select <column> as operation from <table>", on: postgres }',
  },
  "not-started": { topic: "crashes and pauses", fix: 'start: { command: "<start one replica>", … }', entry: "start" },
  "no-calls": {
    topic: "outbound calls, if it makes any",
    fix: "dependencies: { stripe: { preset: stripe } }",
    entry: "dependencies",
  },
  bail: { topic: "scenarios after the first failure", fix: "run without --bail" },
  "no-time": { topic: "scenarios that had no time left", fix: "raise --budget" },
  quick: { topic: "long scenarios", fix: "run without --quick" },
  "one-replica": { topic: "races between replicas", fix: "start.replicas: 2", entry: "start.replicas" },
  "no-postgres": {
    topic: "PostgreSQL faults, if it uses PostgreSQL",
    fix: 'start.env: { DATABASE_URL: "${postgres}" }',
    entry: "${postgres}",
  },
  "one-caller": {
    topic: "one key from two callers",
    fix: "callers: { alice: { headers: … }, bob: { headers: … } }",
    entry: "callers",
  },
  "no-outcome": {
    topic: "a used key with another payload",
    fix: "operations.<name>.outcome: [/amount]",
    entry: "operations.<name>.outcome",
  },
  "no-invalid": {
    topic: "a retry after a validation error",
    fix: "operations.<name>.invalid: { amount: -1 }",
    entry: "operations.<name>.invalid",
  },
  "no-slow": {
    topic: "duplicates during a slow request",
    fix: "operations.<name>.slow: { headers: …, ms: 300 }",
    entry: "operations.<name>.slow",
  },
  "no-fails": {
    topic: "a retry after a 5xx",
    fix: "operations.<name>.fails: { headers: … }",
    entry: "operations.<name>.fails",
  },
  "no-records": {
    topic: "that key and effect commit together",
    fix: 'records: { sql: "select key, state from <table>", on: postgres }',
  },
  "long-retention": {
    topic: "key expiry",
    fix: "contract.retentionMs: 10000, and start the service with that retention",
    entry: "contract.retentionMs",
  },
  "one-credential": {
    topic: "a retry with a renewed token",
    fix: "callers.<name>.also: [{ headers: … }]",
    entry: "callers.<name>.also",
  },
  "one-operation": { topic: "one key on two endpoints", fix: "operations: { <second name>: … }" },
  "no-failpoints": {
    topic: "faults at failpoints",
    fix: "operations.<name>.failpoints: { headers: …, phases: […] }",
    entry: "operations.<name>.failpoints",
  },
  "no-setup": {
    topic: "operations on something that exists",
    fix: "operations.<name>.setup: { payment: { request: …, value: /id } }",
    entry: "operations.<name>.setup",
  },
  "no-query": {
    topic: "a used key with another query string",
    fix: "operations.<name>.query: channel=phone",
    entry: "operations.<name>.query",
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
  },
  "no-redeploy": { topic: "a retry across a deployment", fix: "start.redeploy: { env: … }", entry: "start.redeploy" },
  "no-totals": { topic: "sums such as a balance, if it keeps any", fix: "totals: { sql: …, on: postgres }" },
  "no-effects-query": { topic: "that responses match the stored values", fix: "effects: { sql: …, on: postgres }" },
  "no-faketime": { topic: "clock skew", fix: "apt-get install faketime" },
  "no-deliveries": { topic: "webhooks and queues" },
  "only-processor": { topic: "other dependencies" },
  "no-second-call": { topic: "two provider calls for one resource" },
  unsigned: { topic: "signatures" },
  "no-store": { topic: "Redis or MySQL restarts" },
  "no-redis": { topic: "Redis faults" },
  "no-list": { topic: "batches" },
  "no-suffix": { topic: "key suffixes" },
  "no-such-step": { topic: "faults at steps that it does not have" },
  "not-promised": { topic: "promises outside its contract" },
};
