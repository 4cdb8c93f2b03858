/** Counts the executions of one operation at each table and column that it should write. */

import type { Tally } from "../../../model/run/tally.ts";
import {
  baseNameOf,
  isFile,
  isInRedis,
  lineFor,
  rowWordsOf,
  type TableRules,
  writeOf,
} from "../../../model/run/writes.ts";
import { possibleExecutions, provedExecutions, settledAmountOf } from "./executions.ts";
import { unfinishedAt } from "./late-writes.ts";
import { areTogether, isNamedThroughKey, isOfOwnRows } from "./measures.ts";
import { otherAmountAt } from "./other-amounts.ts";
import type { Footprint, Part } from "./roles.ts";
import { unusualRowsOf } from "./row-states.ts";
import { hasRow, mayLackWrite } from "./row-writes.ts";
import { amountOf } from "./standard.ts";
import type { WrittenUse } from "./written-uses.ts";

export interface Context {
  readonly rules: TableRules;
  /** The number of effects that the `effects` query found. Null if the target file has no such query. */
  readonly effects: number | null;
  /** By attempt id: the tables that have no row with the id from that attempt's response. */
  readonly unstored: ReadonlyMap<string, readonly string[]>;
}

type Range = Pick<Tally, "least" | "most">;

/** `footprints` are the expected writes of the operation's endpoints. */
export function tableTallies(use: WrittenUse, footprints: readonly Footprint[], context: Context): readonly Tally[] {
  const [footprint] = footprints;
  if (footprint === undefined) return [];
  if (use.hasLostRedis && footprint.main !== undefined && isInRedis(footprint.main))
    return [{ ...siteOf(footprint.main, true), least: 0, most: Infinity, isProof: true }];
  if (!use.isPlain) return context.effects === null ? ofOtherPayloads(use, footprints) : [];
  const tallies = footprint.parts.flatMap((part): readonly Tally[] => {
    const isMain = part === footprint.main && context.effects === null;
    // Judges apparent key records too, because an outbox row with the key looks the same, unless `records` identifies
    // the table.
    const isKeyRecord =
      part.role === "key record" &&
      part.kind === "rows" &&
      // Excludes locks, which are taken again after each failure.
      !part.isTemporary &&
      !(part.isTransient && isInRedis(part)) &&
      !context.rules.records.includes(baseNameOf(part.table));
    // Skips a rare write, which already raises a question, unless retries or faults make it more frequent.
    const isRare = part.isOptional && !part.isPerAttempt && !part.isExceeded;
    const isJudged = part.role === "effect" || (part.role === "unclear" && !isRare) || (isKeyRecord && use.allowed > 0);
    if (!isMain && !(isJudged && use.isComparable)) return [];
    if (use.hasLostRedis && isInRedis(part)) return [];
    const counted = executionsAt(part, use, footprint);
    const found = isMain ? counted : besideMain(counted, part, use, footprint, context);
    const range = mayLackWrite(use, part, footprint) ? { ...found, most: Infinity } : found;
    const booking = part.bookings?.get(use);
    const mayDiffer = range.most < use.due.length && part !== footprint.main && hasRow(use);
    const isLate = part.traits.has("late");
    const isMissing = range.most < use.due.length;
    // A column in the operation's own row may count the tries of a failed call.
    const mayCountTries =
      use.mayHaveFailed && part.kind === "sum" && part.unit === 1 && isOfOwnRows(part, footprint.parts);
    const isDoubtful =
      booking?.isDoubtful || mayCountTries || (!isMain && isMissing && mayRightlyLack(part, use, footprint));
    // A write that a job makes for every sample is required here too. Cursors and files are excluded: a cursor moves
    // once per batch, and a crash may lose a file's buffer.
    const isAboutIt =
      !isFile(part.table) && (part.kind === "rows" || (part.kind !== "sum" && part.traits.has("named")));
    const isDue = isLate && isMissing && isAboutIt && !part.isPerAttempt && !part.isUneven && !isKeyRecord;
    const isTied = part.traits.has("named") || writeOf(part, use.writes) !== undefined;
    const permit = lineFor(isMissing && !isLate ? "sometimes" : "ignore", context.rules, part.name);
    const tally = {
      ...siteOf(part, isMain),
      ...range,
      isProof:
        (part.isCounted && !(isMissing && part.isRestless)) ||
        ((isMain || part.role === "effect" || isDue) && !isDoubtful && !mayDiffer),
      ...(isLate && { isLate }),
      amounts: amountsOf(part, use, counted),
      ...(booking && !(isMissing && isTied && booking.window === 1) && { window: booking.window }),
      ...(!isMain && !part.isCounted && { permit }),
    };
    const isUsual = range.least < 2 && !isMissing && part.role !== "key record" && part.role !== "query";
    const isNetted = !isMain && counted.least > netExecutionsBeside(part, use, footprint.parts);
    return [tally, ...(isUsual && !isNetted ? otherAmountAt(part, use, footprint, context.rules) : [])];
  });
  return [
    ...tallies,
    ...footprint.parts.flatMap((part) => unfinishedAt(part, use, context.rules)),
    ...footprint.parts.flatMap((part) => unstoredAt(part, use, context)).slice(0, 1),
  ];
}

function siteOf({ name }: Part, isMain: boolean): Pick<Tally, "source" | "site" | "isMain"> {
  return { source: "table", site: name, isMain };
}

/** Reports responses whose id matches no row. Skips logs, whose ids may also appear in a response. */
function unstoredAt(part: Part, { attempts }: WrittenUse, { unstored }: Context): readonly Tally[] {
  const { role, table, isPerAttempt, isOptional } = part;
  const isResult = role === "effect" || role === "query" || (role === "unclear" && !isPerAttempt && !isOptional);
  if (unstored.size === 0 || !isResult) return [];
  const ids = attempts.flatMap(({ attempt: { id } }) => (unstored.get(id)?.includes(table) ? id : []));
  return ids.length === 0 ? [] : [{ ...siteOf(part, true), least: 0, most: Infinity, isProof: true, unstored: ids }];
}

/**
 * Whether the rows identify their operation by more than the key. A key that two operations share identifies neither.
 */
function isNamedWithoutKey(part: Part, { parts }: Footprint): boolean {
  const { traits } = part;
  if (isNamedThroughKey(part, parts)) return false;
  return traits.has("named") && (!traits.has("with-key") || traits.has("marker") || traits.has("in-response"));
}

/** Counts executions from the changes that identify the operation, and from those attributed to it by time. */
function executionsAt(part: Part, use: WrittenUse, footprint: Footprint): Range {
  const write = writeOf(part, use.writes);
  // If another payload raced for the key, the count is limited by the number of transactions, because that payload may
  // write any amount.
  const byCommits = use.hasRival ? Math.ceil((write?.commits ?? 0) / Math.max(1, part.commits)) : Infinity;
  const [least, most] = [Math.min(provedExecutions(part, write), byCommits), possibleExecutions(part, write)];
  const due = use.due.length;
  // Without attribution by time, a write is found only through the operation's ids or its unique key.
  if (part.bookings === null)
    return { least, most: isNamedWithoutKey(part, footprint) || use.hasOwnKey ? most : Infinity };
  const { surplus = 0, lacking = 0 } = part.bookings.get(use) ?? {};
  const executionsIn = (commits: number): number => Math.ceil(commits / Math.max(1, part.commits));
  if (surplus > 0) return { least: Math.max(least, use.allowed) + executionsIn(surplus), most: Infinity };
  if (lacking > 0) return { least, most: Math.max(0, due - executionsIn(lacking)) };
  // The operation's unique key identifies its parent row, so no unattributed change can belong to it.
  if (part.isOptional || (use.hasOwnKey && isNamedThroughKey(part, footprint.parts))) return { least, most };
  return { least: Math.max(least, Math.min(due, use.allowed)), most: due === 0 && write ? most : Infinity };
}

/** Adjusts the count of a secondary write by removing what the main write explains. */
function besideMain(
  range: Range,
  part: Part,
  use: WrittenUse,
  { main, parts }: Footprint,
  { effects }: Context,
): Range {
  const write = writeOf(part, use.writes);
  const ofMain = main && writeOf(main, use.writes);
  if (isOfOwnRows(part, parts)) {
    // Extra rows also raise the sums of their table, so the row count decides in that case.
    const rows = parts.find(({ kind, table }) => kind === "rows" && table === part.table) ?? part;
    const own = writeOf(rows, use.writes);
    const hasMore = provedExecutions(rows, own) > 1 || unusualRowsOf(rows, own) > 0 || rows.bookings?.has(use);
    const isWhole = !hasMore && provedExecutions(rows, own) === 1 && use.hasOwnKey;
    return { least: hasMore || range.least < 2 ? 0 : range.least, most: isWhole ? range.most : Infinity };
  }
  if (part.role === "key record") {
    // A key record that expired still shows as a write, so it does not count as missing.
    const isMissing = write === undefined && use.hasOwnKey && !part.traits.has("untied") && !part.isTransient;
    return { least: range.least < 2 ? 0 : range.least, most: isMissing ? range.most : Infinity };
  }
  // Each main row has its own line items, even if it records a failure or the query omits it.
  const all = main?.kind === "rows" && part !== main ? Math.ceil(amountOf(main, ofMain) / (main.unit ?? Infinity)) : 0;
  const others = Math.max(0, all - (effects ?? (main ? provedExecutions(main, ofMain) : 0)));
  const shown = part.kind === "rows" || range.least < 2 ? Math.max(0, range.least - others) : range.least;
  const least = Math.min(shown, netExecutionsBeside(part, use, parts));
  const hasOnlyFailed = main && unusualRowsOf(main, ofMain) > 0 && provedExecutions(main, ofMain) === 0;
  if (!use.hasOwnKey || hasOnlyFailed) return { least, most: Infinity };
  const isPartial =
    part.kind === "rows" && write && write.commits < part.commits && amountOf(part, write) < (part.unit ?? 0);
  return { least, most: isPartial && part.bookings === null ? 0 : range.most };
}

/**
 * After a failed call, a debit may be reversed and made again. The net change of the balance then gives the number of
 * executions.
 */
function netExecutionsBeside(part: Part, { mayHaveFailed, writes }: WrittenUse, parts: readonly Part[]): number {
  if (!mayHaveFailed || part.kind !== "rows" || !part.traits.has("amount")) return Infinity;
  const balances = parts.filter((one) => one.kind === "sum" && one.traits.has("amount") && areTogether(part, one));
  const counts = balances.flatMap((one) => {
    const write = writeOf(one, writes);
    const executions = provedExecutions(one, write);
    return one.unit !== null && write !== undefined && write.commits > one.commits * Math.max(1, executions)
      ? executions
      : [];
  });
  return Math.min(...counts);
}

/**
 * Whether a missing write may be correct. After a failed call, the service may skip a part. Without a change log, a
 * short-lived row may go unseen.
 */
function mayRightlyLack(part: Part, use: WrittenUse, { main }: Footprint): boolean {
  const { isDisturbed, mayHaveFailed, isAcceptedAfterDecline, writes } = use;
  if (part.traits.has("late")) return mayHaveFailed || writeOf(part, writes)?.deleted !== undefined || part.isRestless;
  if (main !== undefined && areTogether(part, main)) return mayHaveFailed && !isAcceptedAfterDecline;
  return part.isTransient && !isDisturbed;
}

function amountsOf(part: Part, use: WrittenUse, { least, most }: Range): NonNullable<Tally["amounts"]> {
  const { name, kind, unit } = part;
  const write = writeOf(part, use.writes);
  const executions = part.bookings === null ? null : Math.min(least, most);
  if (unit === null) {
    const found = (write?.commits ?? 0) + (part.bookings?.get(use)?.surplus ?? 0);
    const commits = executions === null || part.isOptional ? found : executions * part.commits;
    return { what: `the number of changes to ${name}`, expected: String(part.commits), found: String(commits) };
  }
  const [, rows] = rowWordsOf(part.table);
  const where = { rows: "in", deleted: "deleted from", state: "changed in" };
  const isTied = executions === null || (write !== undefined && !part.bookings?.has(use));
  return {
    what: kind === "sum" ? `the change to ${name}` : `the number of ${rows} ${where[kind]} ${name}`,
    expected: String(unit),
    found: String(isTied ? amountOf(part, write) : Number((executions * unit).toPrecision(10))),
  };
}

/**
 * Counts the executions of an operation with a non-default payload, which may write any number of rows. Only
 * transactions are counted, and at most one per distinct request.
 */
function ofOtherPayloads({ writes, operations }: WrittenUse, footprints: readonly Footprint[]): readonly Tally[] {
  const mains = footprints.flatMap(({ main }) => main ?? []);
  const [first] = mains;
  if (first === undefined) return [];
  const requests = operations.reduce((sum, { kinds }) => sum + new Set(kinds.map((one) => one.fingerprint)).size, 0);
  const found = mains.map((main) => {
    const write = writeOf(main, writes);
    const amount = Math.abs(settledAmountOf(main, write));
    return Math.min(Math.ceil((write?.commits ?? 0) / main.commits), main.kind === "sum" ? Math.sign(amount) : amount);
  });
  // Another payload may also write only to the operation's secondary tables.
  const isThere = footprints.some(
    ({ parts }) =>
      parts.some((part) => ["effect", "unclear"].includes(part.role) && !part.isPerAttempt && writeOf(part, writes)) ||
      mains.some((main) => writeOf(main, writes)),
  );
  const isNamed = footprints.every(
    ({ main, parts }) => main === undefined || (main.traits.has("named") && !isNamedThroughKey(main, parts)),
  );
  const range = { least: Math.min(requests, Math.max(...found)), most: isThere || !isNamed ? Infinity : 0 };
  return [{ ...siteOf(first, true), ...range, isProof: true }];
}
