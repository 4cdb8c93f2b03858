/**
 * Simple history queries for the brute-force checkers that tests compare with the judge. They share no code with the
 * judge, so that the check is independent. They support only test histories, in which the status alone classifies a
 * response.
 */
import type { History, Recorded } from "../../model/run/history.ts";

type Scope = "caller" | "endpoint" | "query";
export const scopes: readonly Scope[] = ["caller", "endpoint", "query"];

/** The status of the response, or 0 if the request got no response. */
export function statusOf({ outcome }: Recorded): number {
  return outcome.kind === "responded" ? outcome.status : 0;
}

export function bodyOf({ outcome }: Recorded): string {
  return outcome.kind === "responded" ? outcome.body.text : "";
}

/** Returns the body without spaces, to ignore its formatting. The values in sketches contain no spaces. */
export function saidIn(recorded: Recorded): string {
  return bodyOf(recorded).replaceAll(" ", "");
}

export function idOf(recorded: Recorded): string {
  return saidIn(recorded).replace(/^\{"id":"(.*)"\}$/, "$1");
}

export function succeeded(recorded: Recorded): boolean {
  return statusOf(recorded) === 201;
}

export function mismatched({ contract }: History, recorded: Recorded): boolean {
  return contract.mismatch !== "undocumented" && contract.mismatch.some(({ status }) => status === statusOf(recorded));
}

export function conflicted(recorded: Recorded): boolean {
  return statusOf(recorded) === 409;
}

export function marked({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" && outcome.headers["idempotency-replayed"] === "true";
}

/** All attempts with the same key, caller, endpoint, and query, in order of invocation. */
export function groupOf({ attempts }: History, { attempt: one }: Recorded): readonly Recorded[] {
  return attempts.filter(
    ({ attempt: other }) =>
      one.key !== null && one.key === other.key && scopes.every((dimension) => one[dimension] === other[dimension]),
  );
}

/** Whether the attempt ended before the key of `first` could expire. If it never ended, its start counts. */
export function inTime({ contract: { retentionMs } }: History, first: Recorded, recorded: Recorded): boolean {
  if (retentionMs === "undocumented") return true;
  const end = recorded.completedAt === Infinity ? recorded.invokedAt : recorded.completedAt;
  const margin = recorded.outcome.kind === "indeterminate" ? Math.min(1000, retentionMs / 4) : 0;
  return end < first.invokedAt + (retentionMs - margin) * 1000;
}

/**
 * Returns the first attempt in `group` that succeeded before the key could expire. Returns null if there is none, or if
 * a key is malformed.
 */
export function ownerOfAll(history: History, group: readonly Recorded[]): Recorded | null {
  const [first] = group;
  if (first === undefined || group.some(({ attempt }) => attempt.malformed !== null)) return null;
  let owner: Recorded | null = null;
  for (const recorded of group) {
    if (!succeeded(recorded) || !inTime(history, first, recorded)) continue;
    if (owner === null || recorded.completedAt < owner.completedAt) owner = recorded;
  }
  return owner;
}

/** Returns each attempt that began after its key's first success (`owner`) and is within the retention. */
export function followers(history: History): readonly { readonly owner: Recorded; readonly later: Recorded }[] {
  return history.attempts.flatMap((later) => {
    const group = groupOf(history, later);
    const owner = ownerOfAll(history, group);
    const [first] = group;
    if (owner === null || first === undefined || !inTime(history, first, later)) return [];
    return later.invokedAt > owner.completedAt ? [{ owner, later }] : [];
  });
}

/**
 * Whether no other caller, endpoint, or query uses the same key string. Ignores case if the contract lets the service
 * do so.
 */
export function hasKeyToItself(history: History, one: Recorded): boolean {
  const mayIgnoreCase = history.contract.key.caseSensitive === "undocumented";
  const textOf = ({ attempt: { key } }: Recorded) => (mayIgnoreCase ? key?.toLowerCase() : key);
  return history.attempts.every(
    (other) => one.attempt.key !== null && (textOf(other) !== textOf(one) || groupOf(history, one).includes(other)),
  );
}

/** Whether the attempt may rightly get another operation's response, because the target may treat their keys as one. */
export function mayShowAnother({ attempts, contract }: History, one: Recorded): boolean {
  const { fingerprint, mismatch, scope, key } = contract;
  const mayIgnoreCase = key.caseSensitive === "undocumented";
  const textOf = ({ attempt }: Recorded) => (mayIgnoreCase ? attempt.key?.toLowerCase() : attempt.key);
  const isKept = fingerprint !== "none" && mismatch !== "undocumented";
  const isApart = (dimension: Scope) => JSON.stringify(scope[dimension]) === '["separate"]';
  if (isKept && !mayIgnoreCase && scopes.every(isApart)) return false;
  return attempts
    .filter(({ attempt }) => attempt.reference === one.attempt.reference && attempt.key !== null)
    .some((own) => {
      const together = attempts.filter(
        (other) =>
          textOf(own) === textOf(other) &&
          scopes.every((dimension) => !isApart(dimension) || own.attempt[dimension] === other.attempt[dimension]),
      );
      const isSpread = together.some(
        (other) =>
          other.attempt.key !== own.attempt.key ||
          scopes.some((dimension) => other.attempt[dimension] !== own.attempt[dimension]),
      );
      return together.some(({ attempt }) => attempt.reference !== one.attempt.reference) && (!isKept || isSpread);
    });
}

/** Counts the distinct requests with this marker. Two requests are distinct unless the contract forbids that. */
export function requestsOf({ attempts, operations, contract }: History, reference: string): number {
  const { fingerprint, mismatch, scope } = contract;
  const isUndocumented = fingerprint !== "none" && (fingerprint === "undocumented" || mismatch === "undocumented");
  const looks = (one: Recorded) =>
    fingerprint !== "canonical" && one.attempt.payload.kind === "spelling"
      ? `${one.attempt.fingerprint} ${one.attempt.payload.name}`
      : one.attempt.fingerprint;
  const mayDiffer = (one: Recorded, other: Recorded) =>
    scopes.some((dimension) => {
      const isApart = scope[dimension] === "undocumented" || scope[dimension].includes("separate");
      return isApart && one.attempt[dimension] !== other.attempt[dimension];
    });
  const seen: { readonly first: Recorded; readonly isPlain: boolean; readonly requests: Set<string> }[] = [];
  for (const { operation } of operations.filter((one) => one.reference === reference)) {
    const own = attempts.filter(({ attempt }) => attempt.operation === operation);
    const [first] = own;
    if (first === undefined) continue;
    const isPlain = own.every(
      ({ attempt: { key, malformed } }) => key !== null && key === first.attempt.key && malformed === null,
    );
    let known = seen.find(
      (one) => one.isPlain && isPlain && one.first.attempt.key === first.attempt.key && !mayDiffer(one.first, first),
    );
    if (known === undefined) {
      known = { first, isPlain, requests: new Set() };
      seen.push(known);
    }
    const isRefused = (recorded: Recorded) => statusOf(recorded) >= 400 && statusOf(recorded) < 500;
    for (const each of own)
      if (!isUndocumented || !isRefused(each)) known.requests.add(isUndocumented ? looks(each) : "");
  }
  return seen.reduce((sum, { requests }) => sum + Math.max(1, requests.size), 0);
}

/** Whether the key of an operation with this `reference` may have expired before the operation's last attempt. */
export function isForgotten(history: History, reference: string): boolean {
  const operations = history.operations.filter((one) => one.reference === reference);
  const attempts = history.attempts.filter(({ attempt }) => attempt.reference === reference);
  const isShared = requestsOf(history, reference) < operations.length;
  return operations.some((one) => outlives(history, one)) || (isShared && outlives(history, { attempts }));
}

/** The verdict of a brute-force checker. */
export function resultOf(violated: number, checked: number): "fail" | "pass" | "skip" {
  return violated > 0 ? "fail" : checked > 0 ? "pass" : "skip";
}

/** Whether any of the attempts was so late that its key may already have expired. */
export function outlives(history: History, { attempts }: { readonly attempts: readonly Recorded[] }): boolean {
  return attempts.some((first) => attempts.some((one) => !inTime(history, first, one)));
}
