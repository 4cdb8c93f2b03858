/**
 * Decides what each write of a footprint is. A request log and a usage row that is billed with every retry look alike, so
 * a write is an effect only on evidence. Without it the write is `unclear`, which can give a warning and never a failure.
 */
import { baseNameOf, isListed, type TableRules } from "../../model/run/writes.ts";
import { amountOf, areTogether, hasUnusualResult, isNear, type Measure, writeOf } from "./measures.ts";
import { senseOfColumn, senseOfTable } from "./usual-names.ts";
import { isControl, type WrittenUse } from "./written-uses.ts";

/** `query`: `effects` or `totals` reads the table, and decides which of its rows count. */
export type Role = "effect" | "unclear" | "query" | "key record" | "log" | "varies" | "ignored";

export interface Part extends Measure {
  readonly role: Role;
}

export interface Footprint {
  readonly parts: readonly Part[];
  /** The write that best shows how often the operation was executed. */
  readonly main: Part | undefined;
}

export interface Evidence {
  readonly rules: TableRules;
  /** Of this operation, in all scenarios. */
  readonly uses: readonly WrittenUse[];
  /** Writes that come after the response had stopped at the last reading. */
  readonly isQuiet: boolean;
}

export function footprintOf(measures: readonly Measure[], evidence: Evidence): Footprint {
  const results = measures.filter(({ traits }) => traits.has("in-response") || traits.has("marker"));
  const refused = evidence.uses.filter(
    ({ isRefused, isDisturbed, writes }) => isRefused && !isDisturbed && !hasUnusualResult(results, writes),
  );
  const facts = measures.map((measure) => ({
    ...measure,
    isWrittenByRefused: refused.some(({ writes }) => amountOf(measure, writeOf(measure, writes)) !== 0),
  }));
  const excluded = new Map(facts.map((one) => [one, exclusionOf(one, facts, evidence.rules)]));
  const left = facts.filter((one) => excluded.get(one) === null);
  const controls = evidence.uses.filter(isControl);
  const steady = left.filter((one) => (evidence.isQuiet || !one.traits.has("late")) && !varies(one, left, controls));
  const isQueried = ({ kind, table }: Measure): boolean =>
    kind !== "sum" && evidence.rules.queried.includes(baseNameOf(table));
  const isCounted = (one: Measure): boolean => isListed(evidence.rules.count, one);
  const [main] = steady
    .filter((one) => !one.isTransient && !isOfOwnRows(one, measures))
    .filter((one) => isCounted(one) || isQueried(one) || canBeMain(one, steady))
    .toSorted((one, other) => rankOf(other, isQueried(other)) - rankOf(one, isQueried(one)));
  const roleOf = (one: Facts): Role => {
    if (excluded.get(one) === "log" && mayBeAggregate(one, main)) return "unclear";
    if (!steady.includes(one)) return excluded.get(one) ?? "varies";
    if (isCounted(one)) return "effect";
    if (isQueried(one)) return "query";
    return one === main || isEffectBeside(one, main) ? "effect" : "unclear";
  };
  const parts = facts.map((one) => ({ ...one, role: roleOf(one) }));
  return { parts, main: main && parts[facts.indexOf(main)] };
}

/** Only its name says that it is a log. A log counts requests, and this sum adds an amount together with the main write. */
function mayBeAggregate(measure: Measure, main: Measure | undefined): boolean {
  return measure.kind === "sum" && Math.abs(measure.unit) !== 1 && main !== undefined && areTogether(measure, main);
}

/** A sum or a state in a table to which the operation adds rows. It says nothing about how many of them there are. */
export function isOfOwnRows({ kind, table }: Measure, all: readonly Measure[]): boolean {
  return kind !== "rows" && all.some((one) => one.kind === "rows" && one.table === table);
}

interface Facts extends Measure {
  /** An operation that was refused, without any fault, wrote it too. */
  readonly isWrittenByRefused: boolean;
}

/** Null: it may be an effect. */
function exclusionOf(measure: Facts, all: readonly Facts[], rules: TableRules): Role | null {
  const isColumnCounted =
    measure.column !== undefined && isListed(rules.count, measure) && !isListed(rules.count, { table: measure.table });
  if (isColumnCounted) return null;
  if (isListed(rules.ignore, measure)) return "ignored";
  if (measure.kind === "sum" && senseOfColumn(measure.column ?? "") === "bookkeeping") return "log";
  if (isListed(rules.count, measure)) return null;
  // The rows say what the table is, also for its columns.
  const rows = all.find(({ kind, table }) => kind === "rows" && table === measure.table) ?? measure;
  if (rules.queried.includes(baseNameOf(rows.table)) || isResult(rows)) return null;
  if (rules.records.includes(baseNameOf(rows.table)) || isKeyRecord(rows, all)) return "key record";
  return isLog(rows) ? "log" : null;
}

/** The response names the row. A log may give its id to a response too, but it describes the request. */
function isResult({ traits, table, isPerAttempt }: Measure): boolean {
  const sense = senseOfTable(table);
  const hasContent = traits.has("marker") || (sense !== "maybe-log" && (traits.has("quantity") || traits.has("link")));
  const isLikeLog = traits.has("request") || sense === "log" || !hasContent;
  return traits.has("in-response") && sense !== "keys" && !(isPerAttempt && isLikeLog);
}

function isKeyRecord(measure: Measure, all: readonly Measure[]): boolean {
  const { traits, table, isTransient, isPerAttempt } = measure;
  const sense = senseOfTable(table);
  if (sense === "keys" || sense === "effect") return sense === "keys";
  if (traits.has("key") && isTransient) return true;
  if (traits.has("quantity") && (traits.has("marker") || traits.has("link"))) return false;
  if (traits.has("key-columns") && !isPerAttempt) return true;
  // In a service with one table, the row that has key and marker is the effect too.
  return traits.has("key") && !isPerAttempt && !(traits.has("marker") && all.every((one) => one.table === table));
}

function isLog({ traits, table, isPerAttempt, isWrittenByRefused }: Facts): boolean {
  const sense = senseOfTable(table);
  if (sense === "housekeeping") return true;
  if (traits.has("request")) return isPerAttempt || isWrittenByRefused;
  if (sense === "maybe-log") return isPerAttempt && isWrittenByRefused;
  return sense === "log" && (isWrittenByRefused || (isPerAttempt && traits.has("key")));
}

/** An operation that left nothing at all may be lost, so it does not show that a write varies. */
function varies(measure: Measure, all: readonly Measure[], controls: readonly WrittenUse[]): boolean {
  const others = all.filter((one) => one !== measure && !one.isPerAttempt);
  return controls.some(({ writes }) => {
    const amount = amountOf(measure, writeOf(measure, writes));
    if (amount !== 0) return !isNear(amount, measure.unit);
    return others.some((one) => amountOf(one, writeOf(one, writes)) !== 0);
  });
}

function canBeMain(measure: Facts, all: readonly Measure[]): boolean {
  const { traits, table, kind, isPerAttempt, isWrittenByRefused } = measure;
  if (isResult(measure)) return true;
  const sense = senseOfTable(table);
  if (sense === "log" || traits.has("request")) return false;
  if (kind === "sum") return sense !== "maybe-log" && isQuantity(measure) && !(isPerAttempt && isWrittenByRefused);
  if (!isPerAttempt) return sense !== "maybe-log" || all.every((one) => one.table === table);
  // Either the service has no idempotency at all, or this is its log. A write that retries do not repeat shows
  // idempotency.
  const isUnprotected = all.every((one) => one.isPerAttempt || one.table === table);
  return isUnprotected && sense !== "maybe-log" && !isWrittenByRefused && (traits.has("marker") || traits.has("link"));
}

/** Each criterion outweighs all later ones. An intent is written before its effect, so the later write is safer. */
function rankOf({ traits, kind, unit, isPerAttempt, transactions }: Measure, isQueried: boolean): number {
  const criteria = [
    isQueried,
    traits.has("named"),
    traits.has("in-response"),
    !traits.has("late"),
    !isPerAttempt,
    kind === "rows",
    traits.has("marker"),
    unit === 1,
  ];
  return criteria.reduce((rank, holds) => 2 * rank + Number(holds), 0) - 1 / (2 + Math.max(...transactions));
}

function isEffectBeside(measure: Facts, main: Measure | undefined): boolean {
  const { traits, table, kind, isPerAttempt, isTransient, isWrittenByRefused } = measure;
  if (traits.has("late") || traits.has("request")) return false;
  if (isResult(measure) && !(isPerAttempt && traits.has("key"))) return true;
  const sense = senseOfTable(table);
  if (sense === "log" || sense === "maybe-log" || isWrittenByRefused) return false;
  if (kind === "sum") return isQuantity(measure);
  const hasSubstance = traits.has("quantity") || traits.has("link") || sense === "effect";
  const isWithMain = main !== undefined && areTogether(measure, main);
  // A queue of jobs may get a row for each try.
  if (isTransient) return sense === "effect" && (isWithMain || !isPerAttempt);
  if (!isPerAttempt) return hasSubstance || isWithMain;
  return hasSubstance && isWithMain && (!traits.has("key") || sense === "effect");
}

/** A counter of requests grows by one. */
function isQuantity({ column = "", unit }: Measure): boolean {
  return senseOfColumn(column) === "quantity" || Math.abs(unit) !== 1;
}
