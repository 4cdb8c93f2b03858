/**
 * Names what a skipped check would have tested. Histories record only the sentence that explains a skip, so the rules
 * match that sentence. The reports print a scenario's sentence as it is if no rule matches.
 */

interface GapTopic {
  readonly pattern: RegExp;
  readonly topic: string;
  /** The flag, or the line of the target file, that adds the check. Left out: it does not apply to this service. */
  readonly fix?: string;
}

/** The first match counts. The gaps that can hide the worst harm come first. */
const RULES: readonly (readonly [pattern: RegExp, topic: string, fix?: string])[] = [
  [
    /names no (?:books|ground truth)( \(effects\))?$/,
    "effects in the database",
    'effects: { sql: "select <column> as operation from <table>", on: postgres }',
  ],
  [/only a target that .* starts/, "crashes and pauses", 'start: { command: "<start one replica>", … }'],
  [
    /no operation calls a|\(\$\{processor\}\)/,
    "outbound calls, if it makes any",
    "dependencies: { stripe: { preset: stripe } }",
  ],
  [/--budget/, "scenarios that had no time left", "raise --budget"],
  [/--quick|^a quick run/, "long scenarios", "run without --quick"],
  [/\(start\.replicas\)/, "races between replicas", "start.replicas: 2"],
  [/\(\$\{postgres\}\)/, "PostgreSQL faults, if it uses PostgreSQL", 'start.env: { DATABASE_URL: "${postgres}" }'],
  [/only one caller/, "one key from two callers", "callers: { alice: { headers: … }, bob: { headers: … } }"],
  [/no outcome fields/, "a used key with another payload", "operations.<name>.outcome: [/amount]"],
  [/<name>\.invalid/, "a retry after a validation error", "operations.<name>.invalid: { amount: -1 }"],
  [/<name>\.slow/, "duplicates during a slow request", "operations.<name>.slow: { headers: …, ms: 300 }"],
  [/<name>\.fails/, "a retry after a 5xx", "operations.<name>.fails: { headers: … }"],
  [
    /names no key records/,
    "that key and effect commit together",
    'records: { sql: "select key, state from <table>", on: postgres }',
  ],
  [/contract\.retentionMs/, "key expiry", "contract.retentionMs: 10000, and start the service with that retention"],
  [/<name>\.also/, "a retry with a renewed token", "callers.<name>.also: [{ headers: … }]"],
  [/only one operation/, "one key on two endpoints", "operations: { <second name>: … }"],
  [/<name>\.failpoints/, "faults at failpoints", "operations.<name>.failpoints: { headers: …, phases: […] }"],
  [
    /<name>\.setup/,
    "operations on something that exists",
    "operations.<name>.setup: { payment: { request: …, value: /id } }",
  ],
  [/<name>\.query/, "a used key with another query string", "operations.<name>.query: channel=phone"],
  [/<name>\.large/, "the replay of a large response", "operations.<name>.large: { body: … }"],
  [/no second spelling/, "a retry that is serialized differently", "operations.<name>.equal: [{ raw: … }]"],
  [/start\.redeploy/, "a retry across a deployment", "start.redeploy: { env: … }"],
  [
    /names no (?:books|ground truth) \(totals\)/,
    "sums such as a balance, if it keeps any",
    "totals: { sql: …, on: postgres }",
  ],
  [/\(effects\.sql\)/, "that responses match the stored values", "effects: { sql: …, on: postgres }"],
  [/no libfaketime/, "clock skew", "apt-get install faketime"],
  [/\(deliveries\)|names no deliveries/, "webhooks and queues"],
  [/^the target calls only/, "other dependencies"],
  [/^no resource takes a second operation/, "two provider calls for one resource"],
  [/\(sign\)/, "signatures"],
  [/uses no \$\{redis\} or/, "Redis or MySQL restarts"],
  [/uses no \$\{redis\} that/, "Redis faults"],
  [/no request has a list of items/, "batches"],
  [/have no suffix/, "key suffixes"],
  [
    /leaves no claim behind|^no request was seen to take a key over|^no request writes anything/,
    "faults at steps that it does not have",
  ],
  [/^(by the contract|the contract (leaves|names no|does not|promises))/, "promises outside its contract"],
];

export const GAP_TOPICS: readonly GapTopic[] = RULES.map(([pattern, topic, fix]) => ({
  pattern,
  topic,
  ...(fix && { fix }),
}));
