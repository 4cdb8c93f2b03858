/**
 * Classifies each write of an operation as an effect, a log, and so on. A request log looks like a usage row that every
 * retry bills again, so only evidence or the target file decides. Without either, the write is `unclear`, and a
 * deviation raises a question.
 */

import { senseOfColumn } from "../../../model/run/usual-names.ts";
import { baseNameOf, isFile, isInRedis, isListed, type TableRules } from "../../../model/run/writes.ts";
import { isNamedAsSideFile } from "./files.ts";
import { isLikelyEffect, isLikelyMain, isLikelyOrder } from "./guesses.ts";
import { areTogether, isOfOwnRows, type Measure } from "./measures.ts";
import { isRepeatedOrder } from "./repeated-order.ts";
import type { Bookings } from "./windows.ts";

/**
 * The purpose of a write. `query` means that the `effects` or `totals` query reads the table, and decides which rows
 * count.
 */
export type Role = "effect" | "unclear" | "query" | "key record" | "log" | "background" | "ignored";

export interface Facts extends Measure {
  /**
   * The extra and missing changes that were attributed by time. Null if only changes that identify their operation
   * count.
   */
  readonly bookings: Bookings | null;
  /** The place changes without requests, or keeps changing after them. */
  readonly isBackground: boolean;
  /** Every operation writes here after its response, and background writes had not stopped at the last reading. */
  readonly isRestless: boolean;
  /** Attributed background writes to this table were still going on, so the workers may only have a backlog. */
  readonly isBehind: boolean;
  /** An operation that was refused without any fault also made this write. */
  readonly isWrittenByRefused: boolean;
  /** For an optional write: an operation with a retry or a fault made it more often than any fault-free one. */
  readonly isExceeded: boolean;
  /** An operation that was sent once, without a fault, made this write more often than the samples did. */
  readonly isRepeatedUnprovoked: boolean;
  /**
   * An id in the rows or several samples prove that requests make this write. One overlap in time could be a background
   * job.
   */
  readonly isOfRequests: boolean;
}

export interface Part extends Facts {
  readonly role: Role;
  /** The target file declares this write an effect. */
  readonly isCounted: boolean;
  /** The write counts as an effect only because of its name or other weak evidence. */
  readonly isGuessed: boolean;
  /** The write enqueues a job whose work the run can observe. */
  readonly isSeenJob?: true;
}

export interface Footprint {
  readonly parts: readonly Part[];
  /** The write that best shows how often the operation was executed. */
  readonly main: Part | undefined;
}

/**
 * `mayGuess` allows weak evidence, because an open question cannot fail this run. `isOnlySource` means that no query or
 * call shows the operation's effect.
 */
export function footprintOf(
  all: readonly Facts[],
  rules: TableRules,
  mayGuess: boolean,
  isOnlySource = false,
): Footprint {
  // A listed table includes its columns, except bookkeeping columns, which only raise a question.
  const isCounted = (one: Facts): boolean =>
    isNamedIn(rules, one) ||
    (isCoveredBy(rules, one) && (one.isOptional || senseOfColumn(one.column ?? "") !== "bookkeeping"));
  const isQueried = ({ kind, table }: Measure): boolean => kind !== "sum" && rules.queried.includes(baseNameOf(table));
  const excluded = new Map(all.map((one) => [one, exclusionOf(one, all, rules, mayGuess)]));
  const left = all.filter((one) => excluded.get(one) === null);
  const candidates = left.filter((one) => !one.isOptional && !isOfOwnRows(one, all));
  const hasKeyRecord = [...excluded.values()].includes("key record");
  const isProved = (one: Facts): boolean =>
    canBeMain(one, candidates, hasKeyRecord) || (isOnlySource && isRepeatedOrder(one, all));
  const proved = candidates.filter(
    (one) => isCounted(one) || isQueried(one) || (!isNamedAsSideFile(one) && isProved(one)),
  );
  const main = mainOf(
    proved.length > 0 || !mayGuess ? proved : candidates.filter((one) => isLikelyMain(one, left)),
    isQueried,
  );
  const roleOf = (one: Facts): Role => {
    const exclusion = excluded.get(one);
    if (exclusion) return exclusion;
    if (isCounted(one)) return "effect";
    if (isQueried(one)) return "query";
    return (one === main && proved.length > 0) || (!isNamedAsSideFile(one) && isEffect(one, main))
      ? "effect"
      : "unclear";
  };
  const parts = all.map((one): Part => {
    const role = roleOf(one);
    const isGuessed = role === "unclear" && mayGuess && (one === main || isLikelyEffect(one, main));
    return { ...one, role: isGuessed ? "effect" : role, isCounted: isCounted(one), isGuessed };
  });
  return { parts, main: main && parts[all.indexOf(main)] };
}

/** Whether `count` or `sometimes` lists exactly this table or column. */
function isNamedIn({ count, sometimes = [] }: TableRules, measure: Facts): boolean {
  const names = [...count, ...sometimes];
  const ofColumns = names.filter((name) => !isListed([name], { table: measure.table }));
  return isListed(measure.column === undefined ? names : ofColumns, measure);
}

/** Whether the write is covered because its table is listed. */
function isCoveredBy({ count, sometimes = [] }: TableRules, measure: Facts): boolean {
  return !measure.isByOthers && isListed(measure.isOptional ? sometimes : count, measure);
}

/** The role that rules out an effect, or null if the write may be an effect. */
function exclusionOf(measure: Facts, all: readonly Facts[], rules: TableRules, mayGuess: boolean): Role | null {
  const isNamed = isNamedIn(rules, measure);
  const isCounted = isNamed || isCoveredBy(rules, measure);
  if (!(isNamed && measure.column !== undefined) && isListed(rules.ignore, measure)) return "ignored";
  // Classifies a column by the rows that are inserted into its table.
  const rows = all.find((one) => one.kind === "rows" && one.table === measure.table && !one.isOptional) ?? measure;
  if (!isCounted && !rules.queried.includes(baseNameOf(rows.table))) {
    if (rules.records.includes(baseNameOf(rows.table)) && !isResult(rows)) return "key record";
    if (isLog(rows)) return "log";
    if (isKeyRecord(rows) && !(mayGuess && isLikelyOrder(rows))) return "key record";
  }
  if (!isCounted && (measure.isOverwritten || isLog(measure) || isCache(measure))) return "log";
  if (measure.isBackground && !(isCounted && measure.isBehind)) return "background";
  const isStray = measure.isOptional && !measure.isOfRequests && !measure.isPerAttempt && !measure.isExceeded;
  return isStray && !isCounted ? "background" : null;
}

/**
 * Whether the row is the operation's result, which the response refers to. A response may also contain a log's id, but
 * a log row lacks the operation's values.
 */
function isResult(measure: Measure): boolean {
  const { traits, isPerAttempt } = measure;
  if (isNamedAsSideFile(measure)) return false;
  const hasContent = traits.has("marker") || traits.has("amount");
  return traits.has("in-response") && (!isPerAttempt || (hasContent && !traits.has("request")));
}

/** A write is a log if other requests make it too, or if it describes the request and is not committed with the key. */
function isLog(measure: Facts): boolean {
  const { traits, kind, isPerAttempt, isByOthers } = measure;
  if (isResult(measure) || (kind === "sum" && traits.has("amount"))) return false;
  if (isByOthers && (isPerAttempt || measure.isOptional)) return true;
  if (isPerAttempt && measure.isWrittenByRefused && isNamedAsSideFile(measure)) return true;
  return (
    traits.has("request") &&
    (isPerAttempt || isFile(measure.table) || !(traits.has("with-key") || traits.has("marker")))
  );
}

/**
 * Data that expires is a cache, a lock, or a rate limit. The exception is a steady count of operations or amounts,
 * which may be a quota.
 */
function isCache({ isTemporary, kind, traits, isPerAttempt, isUneven, unit }: Measure): boolean {
  const isSteady = !isPerAttempt && !isUneven && unit !== null;
  return isTemporary && !(kind === "sum" && (isSteady || traits.has("amount")));
}

/**
 * Whether the data is short-lived: a Redis entry that is removed is a job, and an expiring number may be a cached copy.
 */
function isPassing(measure: Measure): boolean {
  return measure.isTemporary || (isInRedis(measure) && measure.isTransient);
}

/** A key record holds the key or the response, and has no separate column with a value of the operation. */
function isKeyRecord(measure: Measure): boolean {
  const { traits, kind, isPerAttempt } = measure;
  return kind === "rows" && !isPerAttempt && traits.has("key") && !traits.has("amount") && !isResult(measure);
}

function canBeMain(measure: Facts, all: readonly Facts[], hasKeyRecord: boolean): boolean {
  const { traits, kind, isPerAttempt } = measure;
  if (isPassing(measure)) return false;
  // Retries repeat this write, so it is a log or the service has no idempotency. Any write that retries do not repeat
  // proves idempotency.
  if (isPerAttempt)
    return isEffect(
      measure,
      all.find((one) => !one.isPerAttempt),
    );
  if (kind !== "rows") return traits.has("amount") || traits.has("with-key") || traits.has("marker");
  // Requires a separate key record, because otherwise this row may be the key record with an unknown hash.
  if (hasKeyRecord && traits.has("named") && !isInRedis(measure)) return true;
  return (["in-response", "marker", "amount", "with-key"] as const).some((trait) => traits.has(trait));
}

/**
 * Picks the transaction with the best evidence, and then its most reliably attributed write. Each criterion outweighs
 * all later ones.
 */
function mainOf(candidates: readonly Facts[], isQueried: (one: Facts) => boolean): Facts | undefined {
  const best = (all: readonly Facts[], criteriaOf: (one: Facts) => readonly boolean[]): Facts | undefined => {
    // Prefers the later write in a tie, because an intent is recorded before its effect.
    const rankOf = (one: Facts): number =>
      criteriaOf(one).reduce((rank, holds) => 2 * rank + Number(holds), 0) - 1 / (2 + Math.max(0, ...one.transactions));
    return all.toSorted((one, other) => rankOf(other) - rankOf(one))[0];
  };
  const first = (one: Facts) => [
    isQueried(one),
    !isFile(one.table),
    !isInRedis(one),
    isResult(one),
    !one.traits.has("late"),
    !one.isPerAttempt,
    !one.traits.has("stamp"),
  ];
  const anchor = best(candidates, (one) => [
    ...first(one),
    one.traits.has("with-key") || (one.kind === "sum" && one.traits.has("amount")),
  ]);
  return best(
    candidates.filter((one) => one === anchor || (anchor !== undefined && areTogether(one, anchor))),
    (one) => [
      ...first(one),
      one.traits.has("named"),
      one.traits.has("amount"),
      !one.isTransient,
      one.traits.has("marker"),
      one.kind === "rows",
      one.unit === 1,
    ],
  );
}

/**
 * A write is an effect if the response refers to it, or if it depends on the amount. A row with the amount must also be
 * committed with the main write, or it may be only a copy of the request.
 */
function isEffect(measure: Facts, main: Measure | undefined): boolean {
  const { traits, kind, isPerAttempt } = measure;
  if (measure.isOptional || isPassing(measure)) return false;
  // A Redis key is not a proven effect if the main write is elsewhere, because it may only cache a database row.
  if (kind !== "sum" && isInRedis(measure) && main !== undefined && !isInRedis(main)) return false;
  // Requires the amount, to exclude the row or counter that a job library adds for each try.
  if (traits.has("late")) return traits.has("amount") && !isPerAttempt && !measure.isTransient && !traits.has("key");
  // A timestamp in a separate transaction is not a proven effect, because the service may accept losing it in a crash.
  if (traits.has("stamp") && main !== undefined && !areTogether(measure, main)) return false;
  if (isResult(measure)) return !(isPerAttempt && traits.has("key") && main !== undefined && !main.isPerAttempt);
  if (!traits.has("amount")) return false;
  return (
    kind === "sum" ||
    (main !== undefined && areTogether(measure, main) && !traits.has("key") && !measure.isWrittenByRefused)
  );
}
