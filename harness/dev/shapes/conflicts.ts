/** Lists the invalid combinations of axis values, which make no sense or which a store does not support. */
import { type Axes, type Axis, WORK_DEFECTS } from "./axes.ts";

type Values = { readonly [Name in Axis]?: readonly Axes[Name][] };

/** These SHAPE values leave no permanent row: they delete their row, or never write one. */
const FLEETING = ["voucher", "outbox", "message", "redeem"] as const;
const OTHER_STORES = ["mysql", "sqlite"] as const;
const PROVIDER_DEFECTS = ["throttle-repeats-calls", "refund-lost", "refund-twice"] as const;
const SCRIPTS = ["redis-counter", "redis-list", "redis-stream"] as const;

/** A rule forbids the services that match all of `when`, unless they match any of `unless`. */
const RULES: readonly { readonly when: Values; readonly unless?: Values; readonly reason: string }[] = [
  { when: { STORE: OTHER_STORES, MECHANISM: ["advisory"] }, reason: "only PostgreSQL locks a name until the commit" },
  { when: { STORE: OTHER_STORES, SHAPE: ["partition", "message"] }, reason: "this shape needs PostgreSQL" },
  { when: { STORE: OTHER_STORES, SIDE: ["message"] }, reason: "only PostgreSQL has logical messages" },
  { when: { STORE: OTHER_STORES, MONEY: ["money"] }, reason: "only PostgreSQL has the type money" },
  { when: { STORE: ["sqlite"], MONEY: ["numeric", "huge"] }, reason: "SQLite has no exact decimals" },
  {
    when: { MECHANISM: ["column"] },
    unless: { SHAPE: ["insert", "ledger", "event", "status", "worker"] },
    reason: "no lasting row can hold the key",
  },
  { when: { MECHANISM: ["none"] }, unless: { DEFECT: ["no-keys"] }, reason: "a service without keys is broken" },
  { when: { DEFECT: ["no-keys"] }, unless: { MECHANISM: ["none"] }, reason: "this defect has no mechanism" },
  {
    when: { DEFECT: ["key-after-commit"], MECHANISM: ["unique", "column"] },
    reason: "this mechanism commits the key with the effect",
  },
  { when: { DEFECT: ["release-on-error"], MECHANISM: ["column"] }, reason: "there is no key record to release" },
  {
    when: { DEFECT: ["side-on-replay", "side-after-commit", "side-before-claim"], SIDE: ["none"] },
    reason: "this defect needs a secondary write",
  },
  { when: { DEFECT: WORK_DEFECTS, WORKER: ["none"] }, reason: "this defect needs a worker" },
  { when: { LINKS: ["foreign-keys"], SHAPE: FLEETING }, reason: "there is no lasting row to refer to" },
  {
    when: { LINKS: ["foreign-keys"], SIDE: ["none", "points", "message"] },
    unless: { SHAPE: ["worker"] },
    reason: "no row could hold the foreign key",
  },
  {
    when: { FAILURES: ["state"] },
    unless: { SHAPE: ["insert", "partition", "worker"] },
    reason: "the rows of this shape have no failed state",
  },
  { when: { NOISE: ["audit", "sweep"], SHAPE: ["message"] }, reason: "this noise needs a table" },
  { when: { NOISE: ["sweep"], SHAPE: ["voucher", "status"] }, reason: "the sweep would rewrite the whole stock" },
  { when: { NOISE: ["stamp"], SHAPE: FLEETING }, reason: "there is no lasting row to stamp" },
  { when: { NOISE: ["interest"] }, unless: { SHAPE: ["balance"], SIDE: ["points"] }, reason: "there is no balance" },
  {
    when: { DEFECT: ["second-on-replay"], SECOND: ["none", "provider"] },
    reason: "this defect needs a write after the commit",
  },
  { when: { DEFECT: ["write-resent"] }, unless: { SECOND: SCRIPTS }, reason: "only a write that adds can count twice" },
  {
    when: { DEFECT: ["statement-retried"] },
    unless: { STORE: ["mysql"] },
    reason: "only MySQL accepts statements after a deadlock",
  },
  {
    when: { DEFECT: ["second-swallowed"] },
    unless: { SECOND: ["database"] },
    reason: "this defect needs two databases",
  },
  { when: { DEFECT: PROVIDER_DEFECTS }, unless: { SECOND: ["provider"] }, reason: "this defect needs a provider" },
  {
    when: { SHAPE: ["capture", "redeem"], SECOND: ["provider"] },
    reason: "a resource that is gone would need a refund",
  },
  { when: { SHAPE: ["capture", "redeem"], DEFECT: PROVIDER_DEFECTS }, reason: "this shape cannot have a provider" },
  {
    when: { DEFECT: ["claim-for-a-day", "claim-for-ever"] },
    unless: { MECHANISM: ["lease"] },
    reason: "only this mechanism commits a claim",
  },
  {
    when: { DEFECT: ["claim-for-a-day", "claim-for-ever"], STORE: ["sqlite"] },
    reason: "without the store proxy, no kill is certain to follow a claim",
  },
  {
    when: { DEFECT: ["respond-before-commit"] },
    unless: { SECOND: ["none", "provider"] },
    reason: "the response would come before the second write too",
  },
];

/**
 * Returns why a combination of axis values is invalid, or undefined if it is valid. A rule applies only if all its axes
 * are set.
 */
export function conflictOf(axes: Partial<Axes>): string | undefined {
  if (axes.RELATED !== undefined && (axes.DEFECT ?? "none") !== "none") return "a run of related messages sends no key";
  const isOutside = [axes.SECOND, axes.CLUTTER].some((value = "none") => value !== "none");
  if (isOutside && (axes.RELATED ?? axes.KEYLESS) !== undefined) return "only an order writes outside the database";
  if (axes.RELATED === "page-race" && axes.STORE === "sqlite") return "SQLite runs one transaction at a time";
  if (axes.KEYLESS !== undefined) {
    if ((axes.DEFECT ?? "none") !== "none" || axes.MECHANISM === "none" || axes.RELATED !== undefined)
      return "its one action takes no key, and has defects of its own";
    if ((axes.WORKER ?? "none") !== "none" || axes.RARE !== undefined) return "a bill has no job and no bonus";
    if (axes.SHAPE === "capture" || axes.SHAPE === "redeem") return "the bill is the resource of the action";
  }
  const all = (values: Values, isListed: boolean): boolean =>
    Object.entries<readonly string[]>(values).every(([axis, listed]) => {
      const value = axes[axis as Axis];
      return value !== undefined && listed.includes(value) === isListed;
    });
  return RULES.find(({ when, unless = {} }) => all(when, true) && all(unless, false))?.reason;
}
