/**
 * A history holds only the hash of a column that may be a secret, such as `token_balance`. Where that is the hash of a
 * multiple of an amount that the group shows anyway, the column follows that amount, and gets its numbers back.
 */
import { hash } from "node:crypto";
import type { RelatedGroup } from "../../model/run/related.ts";

/** Each message may have added the amount, and each of its repeats. */
const TIMES_PER_MEMBER = 2;

export function isHashed(value: unknown): boolean {
  return typeof value === "string" && /^#[0-9a-f]{8}$/.test(value);
}

export function withAmounts(group: RelatedGroup): RelatedGroup {
  const { members, measures, trials } = group;
  const valuesOf = (name: string) => trials.flatMap(({ values }) => values[name] ?? []);
  const hashed = Object.keys(measures).filter((name) => valuesOf(name).every(isHashed));
  if (hashed.length === 0) return group;
  const whole = trials.find(({ kind, sent }) => kind === "clean" && sent.length === members.length);
  const amounts = Object.values(whole?.values ?? {}).filter((value) => typeof value === "number");
  const most = TIMES_PER_MEMBER * members.length;
  const multiples = amounts.flatMap((one) => Array.from({ length: 2 * most + 1 }, (_, index) => one * (index - most)));
  const numbers = new Map<unknown, number>(multiples.map((one) => [`#${hash("sha256", `${one}`).slice(0, 8)}`, one]));
  const known = hashed.filter((name) => valuesOf(name).every((value) => numbers.has(value)));
  const shown = ([name, value]: [string, number | string]) => [name, known.includes(name) ? numbers.get(value) : value];
  return {
    ...group,
    trials: trials.map((one) => ({ ...one, values: Object.fromEntries(Object.entries(one.values).map(shown)) })),
  };
}
