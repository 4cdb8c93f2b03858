/**
 * An axis is one dimension in which generated services differ, such as the store. With `DEFECT=none`, every combination
 * is a correct, idempotent service.
 */

/** The defects that need a background worker. */
export const WORK_DEFECTS = [
  "enqueue-before-commit",
  "enqueue-after-commit",
  "pollers-share-row",
  "done-before-work",
  "retry-repeats-steps",
  "lease-without-fencing",
] as const;

/**
 * Most of these defects need one specific fault: a lost response, a deadlock, a rejected write, a 429, a failed refund,
 * or a kill.
 */
export const FAULT_DEFECTS = [
  "second-on-replay",
  "write-resent",
  "statement-retried",
  "second-swallowed",
  "throttle-repeats-calls",
  "refund-lost",
  "refund-twice",
  "claim-for-a-day",
  "claim-for-ever",
] as const;

export const AXES = {
  STORE: ["postgres", "mysql", "sqlite"],
  MECHANISM: ["unique", "lease", "advisory", "column", "none"],
  SHAPE: [
    "insert",
    "balance",
    "ledger",
    "event",
    "json-array",
    "json-number",
    "cart",
    "voucher",
    "status",
    "outbox",
    "worker",
    "partition",
    "message",
    "capture",
    "redeem",
  ],
  SIDE: ["none", "fee", "percent-fee", "random-fee", "points", "mail", "message"],
  MONEY: ["integer", "numeric", "text", "money", "huge"],
  IDS: ["serial", "uuid"],
  LINKS: ["none", "foreign-keys"],
  FAILURES: ["none", "state", "table"],
  NAMES: ["english", "german", "loglike", "opaque"],
  NOISE: ["none", "audit", "request-log", "last-seen", "invoice", "sweep", "interest", "stamp"],
  RESPONSE: ["echo", "id", "empty", "envelope"],
  WORKER: ["none", "replicas", "beside"],
  SECOND: [
    "none",
    "redis-counter",
    "redis-list",
    "redis-stream",
    "redis-hash",
    "redis-multi",
    "file",
    "database",
    "provider",
  ],
  CLUTTER: ["none", "cache", "rate-limit", "lock", "log-file"],
  DEFECT: [
    "none",
    "check-then-act",
    "key-after-commit",
    "release-on-error",
    "side-on-replay",
    "side-after-commit",
    "side-before-claim",
    "respond-before-commit",
    "no-keys",
    ...WORK_DEFECTS,
    ...FAULT_DEFECTS,
  ],
} as const;

/** This axis is never chosen at random. It adds related messages to a service, and the run tests only those. */
const RELATED = ["right", "two-events", "page-race", "stale-overwrites"] as const;

/** This axis is never chosen at random. It makes a service give a bonus to some of its orders. */
const RARE = ["tenth", "half"] as const;

/** This axis is never chosen at random. It adds one action without a key. Each value is `<action>-<defect>`. */
export const KEYLESS = [
  "click-right",
  "click-no-check",
  "click-check-then-act",
  "click-two-commits",
  "click-swallowed-error",
  "click-refusal-moves-money",
  "run-right",
  "run-no-check",
  "run-check-then-act",
  "run-two-commits",
  "run-swallowed-error",
  "race-right",
  "race-both-fit",
  "race-no-check",
  "race-check-then-act",
  "race-refusal-moves-money",
  "race-lost-update",
] as const;

type DefectOf<Value> = Value extends `${string}-${infer Defect}` ? Defect : never;

export type Axis = keyof typeof AXES;
type Values = typeof AXES & {
  readonly RELATED?: typeof RELATED;
  readonly RARE?: typeof RARE;
  readonly KEYLESS?: typeof KEYLESS;
};
export type Axes = { readonly [Name in keyof Values]: NonNullable<Values[Name]>[number] };

/** Splits the value of the axis KEYLESS. `bothFit` means that the stock is enough for both requests of the race. */
export function keylessOf({ KEYLESS: value }: Partial<Axes>) {
  const [, kind, rest = "right"] = /^(\w+)-(.*)/.exec(value ?? "") ?? [];
  const defect = (rest === "both-fit" ? "right" : rest) as DefectOf<Axes["KEYLESS"]>;
  return { kind, defect, bothFit: rest === "both-fit" || rest === "lost-update" };
}

/** Parses text such as `SHAPE=balance,DEFECT=none`. */
export function parseAxes(text: string): Partial<Axes> {
  const pairs = text.split(",").filter((pair) => pair !== "");
  return Object.fromEntries(
    pairs.map((pair) => {
      const [axis = "", value = ""] = pair.split("=");
      const all = { ...AXES, RELATED, RARE, KEYLESS };
      if (!Object.hasOwn(all, axis)) throw new Error(`found ${axis}, expected one of: ${Object.keys(all).join(" ")}`);
      const values: readonly string[] = all[axis as Axis];
      if (!values.includes(value)) throw new Error(`found ${pair}, expected one of: ${values.join(" ")}`);
      return [axis, value];
    }),
  );
}

export function axesInWords(axes: Partial<Axes>): string {
  return Object.entries(axes)
    .map((pair) => pair.join("="))
    .join(",");
}
