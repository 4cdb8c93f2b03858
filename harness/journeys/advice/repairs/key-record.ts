/** Follows the record of a key through a trace in which a request has done its work, and its retry does it again. */
import type { Recorded } from "../../../model/run/history.ts";
import { senseOfTable } from "../../../model/run/usual-names.ts";
import { isClaim } from "../../../report/trace/key-layer.ts";
import { type Deed, isAt, isChange, isOnlyBy, isRemoval, isWrite, rowsOf } from "../../../report/trace/timeline.ts";
import { keyStatementsOf } from "./key-layer.ts";
import { type Seen, type Statement, tablesOf } from "./seen.ts";

interface Rerun {
  readonly first: Recorded;
  readonly retry: Recorded;
  /** The effect of each. */
  readonly done: Deed;
  readonly again: Deed;
}

export interface KeyRecord extends Rerun {
  /** The statement with which the retry takes its key for a new one. */
  readonly lookup: Statement;
  /** The writes of all requests to the table of the record, before that lookup. */
  readonly writes: readonly Statement[];
  /** The write with which the first request completes the record, even if it fails or changes no row. */
  readonly save: Statement | undefined;
  /** The writes of the retry to that table. */
  readonly ofRetry: readonly Statement[];
}

export function recordIn(seen: Seen): KeyRecord | undefined {
  const rerun = seen.violation.harm === "twice" ? rerunIn(seen) : undefined;
  const lookup = rerun && lookupIn(seen, rerun);
  if (rerun === undefined || lookup === undefined) return undefined;
  const { first, retry, done } = rerun;
  const all = seen.statements.filter((one) => isWrite(one) && isAt(one, tablesOf(lookup)));
  const writes = all.filter(({ step }) => step.at < lookup.step.at);
  const ofRetry = all.filter((one) => isOnlyBy(one, retry));
  const isWithWork = ({ step }: Statement): boolean =>
    step.at > done.step.at || (done.step.type === "statement" && step.transaction === done.step.transaction);
  // A write that the retry does not make belongs to the error path.
  const saves = writes.filter((one) => isOnlyBy(one, first) && isWithWork(one) && isAmong(one, ofRetry));
  return { ...rerun, lookup, writes, save: saves.findLast((one) => !isRemoval(one)), ofRetry };
}

export function isAmong({ step }: Statement, others: readonly Statement[]): boolean {
  return others.some((one) => one.step.text === step.text);
}

/** Two tries of one request that do not overlap, and that both have an effect. */
function rerunIn(seen: Seen): Rerun | undefined {
  const ofKey: readonly Deed[] = keyStatementsOf(seen);
  const tries = seen.history.attempts.flatMap((request) => {
    const own = seen.deeds.filter((one) => isOnlyBy(one, request));
    const effect = own.findLast((one) => seen.effects.includes(one) && !ofKey.includes(one));
    const times = own.map(({ step }) => step.at);
    return effect ? { request, effect, from: Math.min(...times), until: Math.max(...times) } : [];
  });
  for (const one of tries) {
    const later = tries.find(({ request, from }) => isSameRequest(request, one.request) && from > one.until);
    if (later) return { first: one.request, retry: later.request, done: one.effect, again: later.effect };
  }
  return undefined;
}

export function isSameRequest({ attempt: one }: Recorded, { attempt: other }: Recorded): boolean {
  return one.endpoint === other.endpoint && one.key === other.key;
}

/**
 * A service may hash its key, or derive it from the payload, so that no statement shows it. The record is then what the
 * retry misses or claims before its work and writes after it, on a route whose plain repeat is safe.
 */
function lookupIn(seen: Seen, { retry, again }: Rerun): Statement | undefined {
  const own = seen.statements.filter((one) => isOnlyBy(one, retry));
  const findsNothing = (one: Statement): boolean =>
    isWrite(one) ? isClaim(one.step.text) && !one.step.hasFailed && isFree(one) : rowsOf(one.step) === 0;
  const checks = own.filter((one) => one.step.at < again.step.at && findsNothing(one));
  const isCompleted = (check: Statement): boolean =>
    own.some((one) => one.step.at > again.step.at && isChange(one) && !isRemoval(one) && isAt(one, tablesOf(check)));
  const ofKey = keyStatementsOf(seen);
  const isOfKey = (one: Statement): boolean =>
    ofKey.length > 0 ? ofKey.includes(one) : tablesOf(one).some((table) => senseOfTable(table) === "keys");
  const named = checks.filter(isOfKey);
  const isGuarded = ofKey.length === 0 && seen.group.facts.repeat?.effect !== "runs-again";
  return named.find(isCompleted) ?? named[0] ?? (isGuarded ? checks.find(isCompleted) : undefined);
}

/** `SET … NX GET` replies with the old value, so there no value means that the claim has succeeded. */
function isFree(claim: Statement): boolean {
  return /^set .* get\b/i.test(claim.step.text) ? rowsOf(claim.step) === 0 : isChange(claim);
}
