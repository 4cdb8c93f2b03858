/**
 * Says how much one difference from a clean sequence weighs. It is a failure, unless a rule here says why a maintainer
 * would leave it. None is dropped: the others are questions or notes in the result.
 */

import type { RestoredGroup, RestoredTrial } from "../../../model/run/related.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import {
  differencesBetween,
  isNumeric,
  type StateDifference,
  siteOfDifference,
} from "../../../model/run/state-changes.ts";
import { SUM_TOLERANCE } from "../../../model/run/tolerances.ts";
import { isListed } from "../../../model/run/writes.ts";
import { isRecordTable, senseOfColumn, senseOfTable } from "../../footprints/usual-names.ts";
import { amountsIn, isBookkeeping, isCountOfRequests, isOtherAmount, isState, recordsFailure } from "./cell-senses.ts";
import { cleanOf, playsFor, writesOfRepeat, writesOfRequest } from "./right-ends.ts";

export interface Weight {
  readonly level: "note" | "question" | "failure";
  /** Why it is no failure. */
  readonly because?: string;
}

export interface Comparison {
  readonly group: RestoredGroup;
  readonly trial: RestoredTrial;
  readonly clean: RestoredTrial;
  readonly differences: readonly StateDifference[];
}

type Rule = (difference: StateDifference, comparison: Comparison) => Weight | null;

const FAILURE: Weight = { level: "failure" };
const note = (because: string): Weight => ({ level: "note", because });
const question = (because: string): Weight => ({ level: "question", because });

/** The first rule that applies decides. */
const RULES: readonly Rule[] = [otherOrder, listed, record, reversed, callWithoutKey, bestEffort, lastWriter, healed];

export function weightOf(difference: StateDifference, comparison: Comparison): Weight {
  return RULES.reduce<Weight | null>((found, rule) => found ?? rule(difference, comparison), null) ?? FAILURE;
}

export function isListedIn(names: readonly string[], { change, column }: StateDifference): boolean {
  return isListed(names, { table: change.place, ...(column !== undefined && { column }) });
}

/** A record of keys, a log, or a cache. Under a key it weighs less only beside another write, which shows what the request did. */
export function isRecordBesideEffect(group: RestoredGroup, difference: StateDifference): boolean {
  const { change, column } = difference;
  const { changes = [] } = cleanOf(group, [group.name])?.end ?? {};
  const isKeyless = !(group.name in group.restored.onceBy);
  // A page fills caches and counts its views. One that makes a call or changes a state is a request like any other.
  const isOfPage =
    isKeyless &&
    group.restored.isPage &&
    !changes.some(({ kind, was = {} }) => kind === "call" || Object.keys(was).some(isState));
  const isPassing =
    (isOfPage || change.expires) &&
    (!isOtherAmount(difference) ||
      isCountOfRequests(difference) ||
      (change.expires && isOfEachTry(group, change.place)));
  const { ofEachRequest = [] } = group.restored;
  const isOfEachRequest =
    [change.place, siteOfDifference(difference)].some((site) => ofEachRequest.includes(site)) &&
    senseOfTable(change.place) !== "effect";
  if (change.kind === "call" || !(isPassing || isOfEachRequest || isNamedAsRecord(change.place))) return false;
  const columns = column === undefined ? amountsIn(change, group.restored.varying) : [column];
  // A stored request or response has its amounts inside a document.
  if (columns.some((one) => !one.includes("/") && senseOfColumn(one) === "quantity")) return false;
  // A hold on a seat expires too, and may be all that its request writes.
  const mayBeHold = change.expires && change.kind === "insert" && !isOfPage && !isNamedAsRecord(change.place);
  // A service that keeps a repeat from adding the row treats it as an effect. A login that replaces its session does not.
  const isSafe = (group.restored.repeat?.effect ?? "runs-again") !== "runs-again";
  const isGuarded = isSafe && !isPassing && changes.every(({ kind }) => kind !== "delete");
  const needsOtherWrite = !isKeyless || group.restored.wasSafe || mayBeHold || isGuarded;
  return (
    !needsOtherWrite ||
    changes.some(({ place, expires }) => !expires && !isNamedAsRecord(place) && place !== change.place)
  );
}

/** A request that writes nothing else exists to change that number, whatever its name is. */
export function isBookkeepingBesideEffect(group: RestoredGroup, { change, column = "" }: StateDifference): boolean {
  if (!isBookkeeping(column)) return false;
  const writes = writesOfRequest(group);
  const isOwnNumber = isNumeric(change.cells[column]) && writes.some((one) => one.column === column);
  return (
    !isOwnNumber || writes.some((one) => !isBookkeeping(one.column ?? "") && senseOfTable(one.change.place) !== "keys")
  );
}

function isNamedAsRecord(place: string): boolean {
  return !/^[A-Z]+ /.test(place) && isRecordTable(place);
}

/** A late event may rightly do less, or other things. It must not undo what the request before it has set. */
function otherOrder(difference: StateDifference, { group, trial }: Comparison): Weight | null {
  if (trial.kind !== "order") return null;
  const { changes = [] } = cleanOf(group, trial.sent.slice(0, 1), trial.story)?.end ?? {};
  const { change, side, column } = difference;
  const own = changes.filter(({ place, row }) => place === change.place && row === change.row);
  const isUndone = side === "other" && own.some(({ cells }) => cells[column] === difference.due);
  if (isUndone) return null;
  // An event that came early was acknowledged, so its sender will not bring it again.
  const isDropped = changes.every(({ place }) => isNamedAsRecord(place)) && side === "other";
  return isDropped ? null : note("another order of the requests may rightly do that");
}

function listed(difference: StateDifference, { group: { rules } }: Comparison): Weight | null {
  if (difference.side === "missing" && isListedIn(rules.sometimes ?? [], difference))
    return note("`tables.sometimes` allows that");
  const names = rules.count.filter(
    (name) => !isBookkeeping(difference.column ?? "") || name !== difference.change.place,
  );
  return isListedIn(names, difference) ? FAILURE : null;
}

function record(difference: StateDifference, { group, trial, clean }: Comparison): Weight | null {
  const { change, side } = difference;
  if (isBookkeepingBesideEffect(group, difference)) return note("it looks like a count of tries or a sort order");
  if (isRecordBesideEffect(group, difference)) return note("it looks like a log, a cache, or a record of keys");
  if (side !== "extra" && group.restored.isScheduled && isOfEachTry(group, change.place))
    return note("each run writes it");
  if (side !== "extra" || change.kind !== "insert") return null;
  const usual = [clean, cleanOf(group, [group.name])]
    .flatMap((one) => one?.end.changes ?? [])
    .filter(({ place }) => place === change.place);
  if (recordsFailure(change) && !usual.some(recordsFailure)) return note("the row records a try that failed");
  // The log of a scheduled run counts what the run did.
  if (
    amountsIn(change, group.restored.varying).some((one) => !one.includes("/")) &&
    !(group.restored.isScheduled && isOfEachTry(group, change.place))
  )
    return null;
  if (trial.fault && usual.length === 0) return note("only a fault writes it, and it has no amount");
  if (!isOfEachTry(group, change.place)) return null;
  if (group.restored.repeat?.effect === "refused") return note("a refused request writes it too");
  if (senseOfTable(change.place) !== "maybe-log") return null;
  return (group.name in group.restored.onceBy ? question : note)("each try writes it");
}

/** A repeat adds a row there, although it leaves out other writes of the first request. */
export function isOfEachTry(group: RestoredGroup, place: string): boolean {
  const { changes = [] } = cleanOf(group, [group.name])?.end ?? {};
  const places = new Set(writesOfRepeat(group).map(({ change }) => change.place));
  return places.has(place) && changes.some((one) => !places.has(one.place));
}

/** Nothing is missing, each balance is right, and the further rows of a table add up to zero. */
function reversed({ change }: StateDifference, comparison: Comparison): Weight | null {
  const { group, trial, differences } = comparison;
  if (trial.end.responses.every(({ reading }) => reading === "success")) return null;
  const effects = differences.filter((one) => record(one, comparison) === null);
  if (effects.some(({ side }) => side !== "extra")) return null;
  const rows = effects.map((one) => one.change);
  // The two sides of a double entry add up to zero as well, but those of a clean request do so too.
  const cancelsOut = rows.some((row) =>
    amountsIn(row, group.restored.varying).some(
      (column) => addUpToZero(rows, row.place, column) && !addUpToZero(comparison.clean.end.changes, row.place, column),
    ),
  );
  if (!cancelsOut) return null;
  if (change.kind !== "call") return note("the try that failed was booked and reversed");
  if (group.name in group.restored.onceBy) return null;
  // A route that runs again has its own question.
  return (group.restored.repeat?.effect === "runs-again" ? note : question)(
    "its booking was reversed, but the call was made",
  );
}

function addUpToZero(changes: readonly StateChange[], place: string, column: string): boolean {
  const rows = changes.filter((row) => row.place === place);
  return Math.abs(rows.reduce((sum, { cells }) => sum + Number(cells[column]), 0)) < SUM_TOLERANCE;
}

/** A call without a key cannot commit with a write. After a fault it comes at least once, or at most once. */
function callWithoutKey({ change, side }: StateDifference, { group, trial }: Comparison): Weight | null {
  const may = trial.fault && group.restored.faultMay[change.place];
  if (may === undefined || side === "other") return null;
  if (may === (side === "extra" ? "repeat" : "lose")) return note("the dependency takes no key");
  return side === "missing" ? question("it may be sent on a best-effort basis") : null;
}

/** A fault has removed or left a row on which nothing depends, and the request has done its other work. */
function bestEffort(difference: StateDifference, { group, trial, clean }: Comparison): Weight | null {
  const { change, side } = difference;
  const { onceBy, unread, varying } = group.restored;
  const isOtherText = side === "other" && [difference.found, difference.due].every((one) => one?.startsWith("["));
  if (!trial.fault || (side === "other" && !isOtherText) || change.kind !== "insert" || group.name in onceBy)
    return null;
  if (amountsIn(change, varying).length > 0 || (senseOfTable(change.place) === "effect" && !isOtherText)) return null;
  const others = clean.end.changes.filter(({ place }) => place !== change.place);
  if (!others.some(({ place }) => trial.end.changes.some((one) => one.place === place))) return null;
  if (isOtherText) return note("a new row without an amount has another text");
  if (senseOfTable(change.place) === "maybe-log") return note("the row has no amount, and looks like a log");
  if (side === "extra") {
    // An order without its items has no amount either.
    const isPlain = others.every((one) => one.kind !== "call" && amountsIn(one, varying).length === 0);
    return isPlain && group.restored.repeat?.effect === "runs-again"
      ? note("a failed try has left a row without an amount")
      : null;
  }
  const isCaught = trial.fault.id === "write-refused" && trial.end.responses[0]?.reading === "success";
  if (isCaught && !trial.end.isInJob) return note("the service goes on without this row, which has no amount");
  return unread.includes(change.place) ? note("the row has no amount, and the journey never reads it") : null;
}

/** Two requests overwrite a text, and another order of them leaves this one. */
function lastWriter(difference: StateDifference, { group, trial }: Comparison): Weight | null {
  const { change, column } = difference;
  if (trial.fault || change.kind !== "update" || isOtherAmount(difference) || isState(column ?? "")) return null;
  const site = siteOfDifference(difference);
  const isOfOtherOrder = playsFor(group, trial).some(
    ({ sent, end }) =>
      new Set(sent).size > 1 &&
      !differencesBetween(trial.end.changes, end.changes, group.restored.varying).map(siteOfDifference).includes(site),
  );
  return isOfOtherOrder ? note("the other order of the requests leaves that value") : null;
}

function healed(_: StateDifference, { trial: { end } }: Comparison): Weight | null {
  return end.healedBy === undefined ? null : note(`a later ${end.healedBy} repairs it`);
}
