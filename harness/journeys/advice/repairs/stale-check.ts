/** Picks the stale read that caused a race: the check on which the request based its decision. */
import { byRanks } from "../../../core/by-ranks.ts";
import { lineText } from "../../../core/source-line.ts";
import { isRaceForLimit } from "../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { columnsEqualIn, setClauseOf, whereClauseOf } from "../../../model/text/sql.ts";
import { isIncrement, loadsRelation, type StaleRead, staleReads } from "../../../report/trace/stale-reads.ts";
import { isAt, isLasting, isSameActor, rowsOf } from "../../../report/trace/timeline.ts";
import { isSurplus } from "../../judge/differences.ts";
import { writesOnce } from "../../judge/right-ends.ts";
import { isRecord, roleOf } from "../../judge/roles/roles.ts";
import { committedAt, type Seen, type Statement } from "./seen.ts";

export interface StaleCheck extends StaleRead {
  /**
   * How the request uses the stale read:
   * - `overwrite`: it writes back a value that it has read.
   * - `absence`: it finds no row, and inserts or updates one to match.
   * - `sum`: it counts or adds up rows.
   * - `state`: it checks one row.
   * - `other`: none of these is certain.
   */
  readonly kind: "overwrite" | "absence" | "sum" | "state" | "other";
  /** The same request's later write to the table that it has read. */
  readonly write: Statement | undefined;
}

/**
 * Matches SQL that aggregates rows.
 * `from (select` counts too, because traces omit long column lists, which may hide the `count(`.
 */
export const AGGREGATE = /\b(count|sum|max|min) ?\(|\bfrom \(select\b|\bgroup by\b/;

export function staleCheckIn(seen: Seen): StaleCheck | undefined {
  const { plan } = seen.trial;
  const isLimit = plan !== undefined && isRaceForLimit(plan);
  const wrongCells = seen.wrong.flatMap(({ change }) => (change.kind === "update" ? change.place : []));
  const contested = plan?.contested?.length ? plan.contested : wrongCells;
  const stale = staleReads(seen.deeds, contested)
    .map((one) => checkOf(seen, one, isLimit))
    .filter((one) => !isHarmless(seen, one) && !isOfLog(seen, one));
  const all = preferring(stale, (one) => rereadOf(seen, one) === undefined);
  // If two requests change different rows, they can conflict only by storing the same value, such as a user name that
  // both found to be free.
  const [shared, ...others] = all.filter(({ isShared, kind }) => isShared && kind !== "other");
  const isOfOwnRows = all.some(({ isShared }) => !isShared) && others.every(({ kind }) => kind === "absence");
  if (shared && isOfOwnRows && takesFreeValue(shared)) return shared;
  const order = isLimit ? ["overwrite", "sum", "state"] : ["overwrite", "absence", "state", "sum"];
  // A row too many, whose absence the request has checked, also explains a wrong balance. The reverse is not true.
  if (!isLimit && new Set(seen.trial.sent).size === 1 && seen.violation.harm === "twice") order.unshift("absence");
  // Different routes insert different rows, which no index keeps apart. The row that both change comes first.
  if (
    seen.route.partners.length > 0 &&
    all.find(({ kind }) => kind === "state" || kind === "absence")?.kind === "state"
  )
    order.splice(1, 0, "state");
  const [best = []] = order.map((kind) => all.filter((one) => one.kind === kind)).filter((some) => some.length > 0);
  const onSharedRow = (checks: readonly StaleCheck[]) =>
    preferring(
      preferring(checks, ({ missed }) => isAt(missed, plan?.contested ?? [])),
      ({ isShared }) => isShared,
    );
  if (best.length > 0) return likeliest(onSharedRow(best));
  const rest = onSharedRow(preferring(all, ({ write }) => write !== undefined));
  return new Set(rest.map(({ read }) => read.step.text)).size === 1 ? likeliest(rest) : undefined;
}

function preferring(checks: readonly StaleCheck[], isBetter: (one: StaleCheck) => boolean): readonly StaleCheck[] {
  return checks.some(isBetter) ? checks.filter(isBetter) : checks;
}

/** Whether the trace shows that the request did not act on the stale value. */
function isHarmless(seen: Seen, check: StaleCheck): boolean {
  const { read, write } = check;
  if (write === undefined || !write.step.text.startsWith("update")) return false;
  // An optimistic lock has accepted the write, so its row had not changed.
  if (/\bwhere\b.*(version|revision) ?= ?[$?]/.test(write.step.text)) return true;
  // A second read only helps if the same code sent it. Otherwise the write may still depend on the stale read.
  const again = rereadOf(seen, check);
  return again !== undefined && String(again.step.source?.map(lineText)) === String(read.step.source?.map(lineText));
}

/**
 * Finds a repeat of `read` between the rival's commit and `write`. Applies only if the updates of both requests took
 * effect. Such a repeat saw fresh data, so the defect may be in another check.
 */
function rereadOf({ statements, wrong }: Seen, { read, missed, write }: StaleCheck): Statement | undefined {
  if (write === undefined || !write.step.text.startsWith("update") || isIncrement(write)) return undefined;
  if (!wrong.some((one) => one.side === "other" && isSurplus(one) && isAt(write, [one.change.place]))) return undefined;
  const isFresh = ({ step }: Statement): boolean => step.at > committedAt(missed) && step.at < write.step.at;
  return statements.find(
    (one) =>
      one.step.text === read.step.text &&
      one.step.digest === read.step.digest &&
      isFresh(one) &&
      isSameActor(one, read),
  );
}

/** Whether the rival has only updated a log, such as the user's session. Nearly every request reads that row first. */
function isOfLog({ group, wrong }: Seen, { missed }: StaleCheck): boolean {
  const roles = writesOnce(group).flatMap((change) =>
    isAt(missed, [change.place]) ? [roleOf(group, { change, side: "extra" })?.kind] : [],
  );
  const isWrong = wrong.some(({ change }) => isAt(missed, [change.place]));
  return missed.step.text.startsWith("update") && !isWrong && roles.length > 0 && roles.every((one) => one === "log");
}

function checkOf({ statements, wrong, group }: Seen, stale: StaleRead, isLimit: boolean): StaleCheck {
  const { read, missed } = stale;
  const mayBeOwn = (one: Statement): boolean => isSameActor(one, read) || read.makers.length > 1;
  const followsRead = (one: Statement): boolean => one.step.at > read.step.at && isAt(one, read.step.reads);
  const own = statements.filter((one) => isLasting(one) && mayBeOwn(one) && followsRead(one));
  const isWrong = (side: string): boolean => wrong.some((one) => one.side === side && isAt(missed, [one.change.place]));
  const isOfEffect = writesOnce(group).some(
    (change) => isAt(missed, [change.place]) && !isRecord(group, { change, side: "extra" }),
  );
  const update = own.find((one) => !one.step.text.startsWith("insert") && isAt(one, missed.step.writes));
  const isSet = update !== undefined && !isIncrement(update) && Boolean(rowsOf(read.step) ?? 1);
  const [worst] = wrong;
  const worstPlaces = worst ? [worst.change.place] : [];
  // A lost update makes a value change too little.
  // If it changed too much, the cause is another check that let both requests through.
  const isOverwritten =
    isSet &&
    worst?.side === "other" &&
    !isSurplus(worst) &&
    update.step.writes.includes(baseNameOf(worst.change.place));
  const isInserted = missed.step.text.startsWith("insert");
  const check = { ...stale, write: update ?? own[0] };
  // Detect a row that one request deletes and the other inserts again. An ORM may do so if its update finds no row.
  const isRevived = missed.step.text.startsWith("delete") && rowsOf(read.step) === 1 && isAt(missed, worstPlaces);
  if (isRevived && own.some((one) => one.step.text.startsWith("insert") && isAt(one, missed.step.writes)))
    return { ...check, kind: "overwrite" };
  if (takesFreeValue(check) && isWrong("other")) return { ...check, kind: "absence" };
  if (isOverwritten) return { ...check, kind: "overwrite" };
  // In a race for a limit, a plain select may be a count too, because the service can count the rows in its own code.
  const isCount = AGGREGATE.test(read.step.text) || (isLimit && Boolean(rowsOf(read.step)));
  if (isInserted && isWrong("extra") && isCount) return { ...check, kind: "sum" };
  // A read checks that a row is missing if it finds nothing. A read that loads a list, such as a post's tags, may also
  // be such a check, because the service then inserts the missing items. It counts only if all wrong rows are in the
  // table into which the competing request inserted.
  const lacksRow =
    rowsOf(read.step) === 0 || (loadsRelation(read) && wrong.every(({ change }) => isAt(missed, [change.place])));
  if (isInserted && isWrong("extra") && lacksRow) return { ...check, kind: "absence" };
  if (isSet && (isOfEffect || isWrong("other"))) return { ...check, kind: "state" };
  return { ...check, kind: "other" };
}

/**
 * Whether the read finds a value unused, and both requests then store it, as when both rename a row to the same name.
 */
function takesFreeValue({ read, missed, write }: Pick<StaleCheck, "read" | "missed" | "write">): boolean {
  const sought = columnsEqualIn(whereClauseOf(read.step.text));
  const setsSought = (one: Statement | undefined): boolean =>
    columnsEqualIn(setClauseOf(one?.step.text ?? "")).some((name) => sought.includes(name));
  return rowsOf(read.step) === 0 && setsSought(missed) && setsSought(write);
}

function likeliest(checks: readonly StaleCheck[]): StaleCheck | undefined {
  return checks.toSorted((one, other) => byRanks(costsOf(one), costsOf(other)))[0];
}

function costsOf({ kind, read: { step }, write }: StaleCheck): readonly number[] {
  const isElsewhere = Number(step.transaction !== write?.step.transaction);
  if (kind === "overwrite") {
    // Prefer the read closest to the write in call stack and time.
    // It probably supplied the value, while earlier reads may only check ownership.
    const callers = write?.step.source?.map(lineText) ?? [];
    const shared = (step.source ?? []).filter((line) => callers.includes(lineText(line)));
    return [-shared.length, isElsewhere, -step.at];
  }
  if (kind !== "absence" && kind !== "sum") return [isElsewhere];
  // Rank sorted and joined queries lower, because an existence or limit check seldom needs either.
  const isList = kind === "sum" ? !AGGREGATE.test(step.text) : Boolean(rowsOf(step));
  return [
    Number(isList),
    Number(!step.seeksNewRow),
    isElsewhere,
    Number(/\border by\b/.test(step.text)),
    Number(step.reads.length > 1),
  ];
}
