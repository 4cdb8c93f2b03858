/** The planning facts of three typical targets: one that supports everything, a small one, and a bare URL. */

import { randomOf } from "../../core/random.ts";
import { ietf07 } from "../../model/contracts/ietf-07.ts";
import { strict } from "../../model/contracts/strict.ts";
import type { Endpoint, PlanContext, Scenario } from "../../model/run/scenario.ts";

/** Everything that a plan can use, except the random source, which each scenario derives from `seed`. */
export type TargetFacts = Omit<PlanContext, "random"> & { readonly seed: number };

export function contextFor(facts: TargetFacts, { id }: Scenario): PlanContext {
  return { ...facts, random: randomOf(facts.seed).fork(id) };
}

const STEP = { isPublished: false, isPoll: false, isCommit: false, isRead: false, hasRival: true };
const COMMIT = { ...STEP, isPublished: true, isCommit: true };

const order: Endpoint = {
  name: "create-order",
  fields: ["/amount", "/currency", "/item", "/reference"],
  variations: [
    { field: "/amount", names: ["fraction", "sign", "scale", "size"] },
    { field: "/item", names: ["case", "accent", "space-after", "space-inside", "long", "longer", "very-long"] },
  ],
  texts: ["/item"],
  spellings: [
    { name: "reordered" },
    { name: "spaced" },
    ...[0, 1, 2, 3].map((listed) => ({ name: `equal-${listed + 1}`, listed })),
  ],
  pairs: 1,
  hasInvalid: true,
  hasList: true,
  delivery: "webhook",
  hasBody: true,
  query: "channel=phone",
  slowMs: 250,
  canFail: true,
  hasLarge: true,
  isSigned: true,
  phases: [
    "before-claim",
    "taking-over",
    "claimed",
    "before-effect",
    "before-completion",
    "before-commit",
    "committed",
    "replaying",
  ],
  isDownstream: false,
  // A poller claims the job, reads the order, and marks the job as done.
  work: {
    delayMs: 100,
    steps: [{ ...STEP, isPoll: true }, COMMIT, { ...STEP, isRead: true }, STEP, COMMIT],
    commits: [COMMIT],
    single: [],
  },
};

const charge: Endpoint = {
  ...order,
  name: "create-charge",
  hasSetup: true,
  canShareText: true,
  work: undefined,
  delivery: null,
  phases: [
    "before-claim",
    "taking-over",
    "claimed",
    "intent-recorded",
    "downstream-called",
    "outcome-recorded",
    "before-completion",
    "before-commit",
    "committed",
    "replaying",
    "reconciling",
  ],
  isDownstream: true,
};

/**
 * The reference service with every capability and fault available. The run is a normal (not quick) run with few rounds.
 */
export const richTarget: TargetFacts = {
  seed: 1,
  comesBackMs: 3_000,
  rounds: 2,
  samples: 3,
  isCoreOnly: false,
  repeatsReference: true,
  bursts: [2, 10],
  barriers: ["last-body-byte", "last-header-byte", "http2"],
  replicas: 2,
  canPause: true,
  canKill: true,
  canSkewClock: true,
  canRedeploy: true,
  hasDatabase: true,
  canCrashDatabase: true,
  canRestartStore: true,
  canEvict: true,
  canFailOver: true,
  hasProcessor: true,
  links: { client: "there", database: "there", processor: "there" },
  seesStatements: false,
  interleavings: { switchesMax: 2, ms: 4_000, isWhole: false },
  callers: ["alice", "bob"],
  credentials: { alice: 1 },
  endpoints: [order, { ...order, name: "create-refund", delivery: "queue" }, charge],
  contract: { ...strict, retentionMs: 7_000, leaseMs: 1_000 },
};

/**
 * A quick run of a small service that Idemproof starts. The service has one operation, a database, and a slow handler.
 */
export const smallTarget: TargetFacts = {
  ...richTarget,
  seesStatements: true,
  samples: 2,
  isCoreOnly: true,
  bursts: [2, 10],
  barriers: ["last-body-byte", "last-header-byte"],
  canSkewClock: false,
  canRedeploy: false,
  canCrashDatabase: false,
  canRestartStore: false,
  canEvict: false,
  canFailOver: false,
  hasProcessor: false,
  links: { client: "there", database: "there", processor: "absent" },
  callers: ["alice"],
  credentials: {},
  endpoints: [
    {
      ...order,
      spellings: [{ name: "reordered" }, { name: "spaced" }],
      pairs: 0,
      query: null,
      canFail: false,
      hasLarge: false,
      isSigned: false,
      phases: [],
    },
  ],
  contract: { ...strict, leaseMs: 1_000 },
};

/** A running service, given on the command line as a URL and one request. The machine has no Toxiproxy. */
export const poorTarget: TargetFacts = {
  ...smallTarget,
  seesStatements: false,
  isCoreOnly: false,
  replicas: 1,
  canPause: false,
  canKill: false,
  hasDatabase: false,
  links: { client: { lacking: "this machine has no Toxiproxy" }, database: "absent", processor: "absent" },
  callers: ["caller"],
  credentials: {},
  endpoints: [
    {
      name: "request",
      fields: [],
      variations: [],
      texts: [],
      spellings: [{ name: "reordered" }, { name: "spaced" }],
      pairs: 0,
      hasInvalid: false,
      hasList: false,
      delivery: null,
      hasBody: true,
      query: null,
      slowMs: null,
      canFail: false,
      hasLarge: false,
      isSigned: false,
      phases: [],
      isDownstream: false,
    },
  ],
  contract: strict,
};

function withEndpoints(change: Partial<Endpoint>): TargetFacts {
  const [first, ...others] = richTarget.endpoints;
  return { ...richTarget, endpoints: [{ ...first, ...change }, ...others.map((one) => ({ ...one, ...change }))] };
}

const UNNAMED_CALL = { dependency: "api", noun: "call", count: 1, isAwaited: true, isNamed: false };

/** Variants of `richTarget`. Each lacks or changes one capability that plans depend on. */
export const poorerTargets = {
  quickRun: { ...richTarget, isCoreOnly: true, samples: 2 },
  oneReplica: { ...richTarget, replicas: 1 },
  oneCaller: { ...richTarget, callers: ["alice"] },
  oneCredential: { ...richTarget, credentials: {} },
  noLongResponses: withEndpoints({ hasLarge: false, isSigned: false, texts: [] }),
  oneEndpoint: { ...richTarget, endpoints: [order] },
  uniqueReferences: { ...richTarget, repeatsReference: false },
  noPause: { ...richTarget, canPause: false },
  noKill: { ...richTarget, canKill: false },
  noDatabase: { ...richTarget, hasDatabase: false, canCrashDatabase: false },
  noDatabaseCrash: { ...richTarget, canCrashDatabase: false },
  noProcessor: { ...richTarget, hasProcessor: false },
  unnamedCalls: withEndpoints({
    isDownstream: true,
    usualCall: "POST /0 at api",
    calls: [0, 1].map((number) => ({ ...UNNAMED_CALL, route: `POST /${number}` })),
    secondOperation: { kind: "original" },
  }),
  callPoints: withEndpoints({
    callPoints: [1, 2, 3, 4].map((nth) => ({
      ...{ dependency: "api", route: "POST /send", noun: "call", nth, of: 4 },
      ...{ isAwaited: false, isNamed: nth > 1 },
    })),
  }),
  noLinks: { ...richTarget, links: { client: "absent", database: "absent", processor: "absent" } },
  noFailpoints: withEndpoints({ phases: [] }),
  noSlowHandler: withEndpoints({ slowMs: null }),
  noFailingHandler: withEndpoints({ canFail: false }),
  noFields: withEndpoints({ fields: [], variations: [], pairs: 0 }),
  noInvalidPayload: withEndpoints({ hasInvalid: false }),
  severalStores: {
    ...withEndpoints({
      statements: [
        { database: "redis.keys", faults: ["write-refused", "reply-lost"], transaction: 0, isOwn: true },
        { database: "postgres", faults: ["write-refused", "deadlock"], transaction: 1, isOwn: true },
        { database: "postgres", faults: ["write-refused", "deadlock"], transaction: 1, isOwn: true },
        { database: "postgres", faults: ["write-refused", "serialization-failure"], transaction: 1, isOwn: true },
        { database: "redis.sums", faults: ["write-refused", "reply-lost"], transaction: 4, isOwn: false },
      ],
    }),
    databases: ["postgres", "redis.keys", "redis.sums"],
    canHit: { "store-evicts": ["redis.keys", "redis.sums"], "store-restarts": ["redis.keys", "redis.sums"] },
  },
  silentContract: { ...richTarget, contract: ietf07 },
} satisfies Readonly<Record<string, TargetFacts>>;
