/**
 * Decides what each write of a footprint is. A request log and a usage row that is billed with every retry look alike, so
 * only evidence or the target file decides. Without either, the write is `unclear`, and a deviation raises a question.
 */

import { senseOfColumn } from "../../model/run/usual-names.ts";
import { baseNameOf, isFile, isInRedis, isListed, type TableRules } from "../../model/run/writes.ts";
import { isNamedAsSideFile } from "./files.ts";
import { isLikelyEffect, isLikelyMain, isLikelyOrder } from "./guesses.ts";
import { areTogether, isOfOwnRows, type Measure } from "./measures.ts";
import { isRepeatedOrder } from "./repeated-order.ts";
import type { Bookings } from "./windows.ts";

/** `query`: `effects` or `totals` reads the table, and decides which of its rows count. */
export type Role = "effect" | "unclear" | "query" | "key record" | "log" | "background" | "ignored";

export interface Facts extends Measure {
  /** Null: only the changes that name an operation count. */
  readonly bookings: Bookings | null;
  /** It moves without requests, or after them without end. */
  readonly isBackground: boolean;
  /** Every operation writes it after its response, and that had not stopped at the last reading. */
  readonly isRestless: boolean;
  /** It is restless in its own table, and names its operation. So the workers may only be behind. */
  readonly isBehind: boolean;
  /** An operation that was refused, without any fault, wrote it too. */
  readonly isWrittenByRefused: boolean;
  /** Of an optional write: an operation with a retry or a fault wrote it more often than any clean one. */
  readonly isExceeded: boolean;
  /** An operation that was sent once, without a fault, wrote it more often than the samples. */
  readonly isRepeatedUnprovoked: boolean;
  /** A tie or several samples show that requests write it. Any job may write while some request is in flight. */
  readonly isOfRequests: boolean;
}

export interface Part extends Facts {
  readonly role: Role;
  /** The target file says that it is an effect. */
  readonly isCounted: boolean;
  /** Only a name or other weak evidence makes it an effect. */
  readonly isGuessed: boolean;
  /** It is the job of a queue, and the run sees what that job does. */
  readonly isSeenJob?: true;
}

export interface Footprint {
  readonly parts: readonly Part[];
  /** The write that best shows how often the operation was executed. */
  readonly main: Part | undefined;
}

/**
 * `mayGuess`: an open question cannot turn this run red, so weaker evidence decides too. `isOnlySource`: no query and no
 * call shows the effect of the operation.
 */
export function footprintOf(
  all: readonly Facts[],
  rules: TableRules,
  mayGuess: boolean,
  isOnlySource = false,
): Footprint {
  // The name of a table stands for its columns too. For its bookkeeping, that only raises a question.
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

/** `count` or `sometimes` has this very table or column. */
function isNamedIn({ count, sometimes = [] }: TableRules, measure: Facts): boolean {
  const names = [...count, ...sometimes];
  const ofColumns = names.filter((name) => !isListed([name], { table: measure.table }));
  return isListed(measure.column === undefined ? names : ofColumns, measure);
}

/** It is a column of a listed table. */
function isCoveredBy({ count, sometimes = [] }: TableRules, measure: Facts): boolean {
  return !measure.isByOthers && isListed(measure.isOptional ? sometimes : count, measure);
}

/** Null: it may be an effect. */
function exclusionOf(measure: Facts, all: readonly Facts[], rules: TableRules, mayGuess: boolean): Role | null {
  const isNamed = isNamedIn(rules, measure);
  const isCounted = isNamed || isCoveredBy(rules, measure);
  if (!(isNamed && measure.column !== undefined) && isListed(rules.ignore, measure)) return "ignored";
  // The rows say what the table is, also for its columns.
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

/** The response names the row. A log may give its id to a response too, but it holds no values of the operation. */
function isResult(measure: Measure): boolean {
  const { traits, isPerAttempt } = measure;
  if (isNamedAsSideFile(measure)) return false;
  const hasContent = traits.has("marker") || traits.has("amount");
  return traits.has("in-response") && (!isPerAttempt || (hasContent && !traits.has("request")));
}

/** Other requests write it too, or it describes the request and is not committed with the key. */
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

/** What expires is a cache, a lock, or a rate limit. Only a steady count of operations or amounts may be a quota. */
function isCache({ isTemporary, kind, traits, isPerAttempt, isUneven, unit }: Measure): boolean {
  const isSteady = !isPerAttempt && !isUneven && unit !== null;
  return isTemporary && !(kind === "sum" && (isSteady || traits.has("amount")));
}

/** In Redis, a row that goes away is a job, and a number that expires may be a copy. */
function isPassing(measure: Measure): boolean {
  return measure.isTemporary || (isInRedis(measure) && measure.isTransient);
}

/** It holds the key or the response, and no value of the operation in a column of its own. */
function isKeyRecord(measure: Measure): boolean {
  const { traits, kind, isPerAttempt } = measure;
  return kind === "rows" && !isPerAttempt && traits.has("key") && !traits.has("amount") && !isResult(measure);
}

function canBeMain(measure: Facts, all: readonly Facts[], hasKeyRecord: boolean): boolean {
  const { traits, kind, isPerAttempt } = measure;
  if (isPassing(measure)) return false;
  // Either the service has no idempotency at all, or this is its log. A write that retries do not repeat shows idempotency.
  if (isPerAttempt)
    return isEffect(
      measure,
      all.find((one) => !one.isPerAttempt),
    );
  if (kind !== "rows") return traits.has("amount") || traits.has("with-key") || traits.has("marker");
  // A row that names the operation only within a text may be a key record with an unknown hash.
  if (hasKeyRecord && traits.has("named") && !isInRedis(measure)) return true;
  return (["in-response", "marker", "amount", "with-key"] as const).some((trait) => traits.has(trait));
}

/** The best evidence chooses the transaction, and the best tie its write. Each criterion outweighs all later ones. */
function mainOf(candidates: readonly Facts[], isQueried: (one: Facts) => boolean): Facts | undefined {
  const best = (all: readonly Facts[], criteriaOf: (one: Facts) => readonly boolean[]): Facts | undefined => {
    // An intent is written before its effect, so the later write is safer.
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

/** The response names it, or it follows the amount. A row may be a copy of the request, unless it is committed with the main write. */
function isEffect(measure: Facts, main: Measure | undefined): boolean {
  const { traits, kind, isPerAttempt } = measure;
  if (measure.isOptional || isPassing(measure)) return false;
  // A key of Redis may be a copy of a row in the database.
  if (kind !== "sum" && isInRedis(measure) && main !== undefined && !isInRedis(main)) return false;
  // A job library adds a row or a count for each try. Neither follows the amount.
  if (traits.has("late")) return traits.has("amount") && !isPerAttempt && !measure.isTransient && !traits.has("key");
  // A service may note a time in a transaction of its own, and accept that a crash loses it.
  if (traits.has("stamp") && main !== undefined && !areTogether(measure, main)) return false;
  if (isResult(measure)) return !(isPerAttempt && traits.has("key") && main !== undefined && !main.isPerAttempt);
  if (!traits.has("amount")) return false;
  return (
    kind === "sum" ||
    (main !== undefined && areTogether(measure, main) && !traits.has("key") && !measure.isWrittenByRefused)
  );
}
