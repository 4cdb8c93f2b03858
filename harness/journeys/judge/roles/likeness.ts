/**
 * Guesses from names and other weak evidence that a write is harmless bookkeeping. A guess can propose a log table for
 * the snapshot, or turn a failure into a question. It excuses the write only with a snapshot that has no `logs` line.
 */

import type { RouteGroup } from "../../../model/run/route-group.ts";
import {
  isNumeric,
  type StateChange,
  type StateDifference,
  siteOfDifference,
  stateColumnsOf,
} from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity, isState, senseOfColumn, senseOfTable } from "../../../model/run/usual-names.ts";
import { differencesFrom, isExtraRow } from "../differences.ts";
import { hasSuccess, isOfEachTry, playsFor, writesOfRepeat, writesOfRequest, writesOnce } from "../right-ends.ts";
import type { Comparison } from "../violation.ts";
import {
  isBookkeeping,
  isCountOfRequests,
  isNamedAsCode,
  isNamedAsRecord,
  isOtherAmount,
  mayBeLog,
  namedAmountsIn,
} from "./names.ts";

const CACHE_SECONDS_MAX = 3_600;
/** A timestamp such as `paid_at` is the state of its row. */
const TIME_OF_STATE = /paid|refund|captur|settl|cancel|delet|ship|confirm|complet|approv|redeem|used/i;
const FLAG = /(^|_)(flag|flagged|duplicate|ignored|rejected|invalid)$/i;

/** Returns a reason why the difference may be harmless, or undefined if there is none. */
export function likenessOf(difference: StateDifference, comparison: Comparison): string | undefined {
  const { group } = comparison;
  if (difference.change.kind === "call") return undefined;
  if (isBookkeepingBesideEffect(group, difference)) return "it looks like a count of tries or a sort order";
  if (isCountOfVisits(group, difference)) return "each try counts itself there, and stores its time";
  if (isExtraRow(difference) && group.facts.evidence.repeatLogs?.[difference.change.place]) return "each try writes it";
  if (isCacheFill(group, difference)) return "the row expires soon, and belongs to no object";
  if (isRecordBesideEffect(group, difference)) return "it looks like a log, a cache, or a record of keys";
  return (
    likeFlaggedRepeat(difference, comparison) ??
    likeRecordOfTry(difference, comparison) ??
    likeBestEffort(difference, comparison) ??
    likeLostTimestamp(difference, comparison) ??
    likeLastWriter(difference, comparison)
  );
}

/** Whether the write looks like logging, so that `idemproof init` proposes its table or column as a log. */
export function looksLikeLog(group: RouteGroup, write: StateDifference): boolean {
  const { place } = write.change;
  if (group.facts.uniqueRow?.place === place) return false;
  if (isBookkeepingBesideEffect(group, write)) return true;
  if (isNamedAsRecord(place)) return isRecordBesideEffect(group, write);
  return mayBeLog(place) && write.change.kind === "insert" && isOfEachTry(group, place);
}

/**
 * Whether this write must be the request's real effect: the service protects it against retries,
 * and all other writes are bookkeeping.
 */
export function isOnlyEffect(group: RouteGroup, { change, column }: StateDifference): boolean {
  const { wasSafe } = group.facts;
  const isWritten = writesOnce(group).some(({ place }) => place === change.place);
  const isRepeated = isOfEachTry(group, change.place) && wasSafe === undefined;
  const isWhole = column === undefined || isNamedAsRecord(change.place);
  const isWrittenOnce = isWritten && isWhole && !isRepeated;
  const isOrWasGuarded = guardsRepeat(group) || wasSafe !== undefined;
  return isOrWasGuarded && isWrittenOnce && !hasLastingWrite(group, change.place);
}

/**
 * Whether the service keeps a retry from executing again.
 * A login that deletes and recreates its session does not count, although the state ends the same.
 */
function guardsRepeat(group: RouteGroup): boolean {
  const { effect = "runs-again" } = group.facts.repeat ?? {};
  return effect !== "runs-again" && writesOnce(group).every(({ kind }) => kind !== "delete");
}

/**
 * Whether the column looks like retry metadata or a sort order.
 * A number does not qualify if changing it is all that the request does.
 */
function isBookkeepingBesideEffect(group: RouteGroup, { change, column = "" }: StateDifference): boolean {
  if (!isBookkeeping(column)) return false;
  const writes = writesOfRequest(group);
  const isOwnNumber = isNumeric(change.cells[column]) && writes.some((one) => one.column === column);
  return (
    !isOwnNumber || writes.some((one) => !isBookkeeping(one.column ?? "") && senseOfTable(one.change.place) !== "keys")
  );
}

/**
 * Whether the column is a visit counter: even a replay increments it, and changes nothing else in its table but a
 * timestamp such as `last_seen`.
 */
function isCountOfVisits(group: RouteGroup, difference: StateDifference): boolean {
  const { change, column = "" } = difference;
  // Times are compared by their day, so only the first request shows that the timestamp changes.
  const first = writesOnce(group).find(({ place, row }) => place === change.place && row === change.row);
  if (change.kind !== "update" || !Object.values({ ...first?.cells, ...change.cells }).includes("<today>"))
    return false;
  const [again, ...others] = writesOfRepeat(group).filter((one) => one.change.place === change.place);
  if (again?.side !== "other" || again.column !== column || others.length > 0) return false;
  const isOneMore = Number(again.actual) - Number(again.expected) === 1;
  return isOneMore && !isNamedAsQuantity(column) && isOfEachTry(group, change.place);
}

function isRecordBesideEffect(group: RouteGroup, difference: StateDifference): boolean {
  const { change, column } = difference;
  const { onceBy, isPage, ofEachRequest = [], wasSafe, varying } = group.facts;
  const changes = writesOnce(group);
  const isKeyless = !(group.name in onceBy);
  // An HTML page view may fill caches and count views. It gets no such allowance if it makes a call or changes a status.
  const changesState = (one: StateChange) => stateColumnsOf(one).length > 0 || Object.keys(one.was ?? {}).some(isState);
  const isOfPage = isKeyless && isPage && !changes.some((one) => one.kind === "call" || changesState(one));
  const isCount = isCountOfRequests(difference) || (change.expires && isOfEachTry(group, change.place));
  const isTemporary = (isOfPage || change.expires) && (!isOtherAmount(difference) || isCount);
  const isOfEachRequest = [change.place, siteOfDifference(difference)].some((site) => ofEachRequest.includes(site));
  if (!(isTemporary || isOfEachRequest || isNamedAsRecord(change.place))) return false;
  const columns = column === undefined ? namedAmountsIn(change, varying) : [column];
  // A quantity column suggests a real effect.
  // Amounts inside JSON (paths with "/") do not, since they may be part of a stored response.
  if (columns.some((one) => !one.includes("/") && senseOfColumn(one) === "quantity")) return false;
  // An expiring key is not always a cache: it may be a seat reservation, and the request's only effect.
  const mayBeReservation = change.expires && change.kind === "insert" && !isOfPage && !isNamedAsRecord(change.place);
  const isGuarded = !isTemporary && guardsRepeat(group);
  const needsOtherWrite = !isKeyless || wasSafe || mayBeReservation || isGuarded;
  return !needsOtherWrite || hasLastingWrite(group, change.place);
}

/** Whether an extra row looks like a cached number, such as an exchange rate. A reservation would name its object or its amount. */
export function isCacheFill(group: RouteGroup, difference: StateDifference): boolean {
  const { place, cells, times = {} } = difference.change;
  const expiresSoon = Object.values(times).some(({ ahead }) => ahead <= CACHE_SECONDS_MAX);
  const isOfRequest = Object.keys(cells).some((column) => {
    const { type, fields = [] } = group.facts.evidence.numbers[`${place}.${column}`] ?? {};
    return (
      type === "id" || fields.length > 0 || isNamedAsQuantity(column) || (column !== "id" && isNamedAsCode(column))
    );
  });
  const hasText = Object.entries(cells).some(
    ([column, value]) => column !== "id" && !(column in times) && value && value !== "<today>" && !isNumeric(value),
  );
  const isJob = group.facts.evidence.polled.includes(place);
  return isExtraRow(difference) && expiresSoon && !isOfRequest && !hasText && !isJob && hasLastingWrite(group, place);
}

function hasLastingWrite(group: RouteGroup, besides: string): boolean {
  return writesOnce(group).some(({ place, expires }) => !expires && !isNamedAsRecord(place) && place !== besides);
}

/**
 * Recognizes a service that stores every webhook delivery and flags the duplicates.
 * Join-table rows beside a flagged row count too.
 */
function likeFlaggedRepeat(difference: StateDifference, { group, differences }: Comparison): string | undefined {
  const { change } = difference;
  const isFlagged = ({ place, cells }: StateChange): boolean =>
    isOfEachTry(group, place) &&
    writesOnce(group).some(
      (first) =>
        first.place === place &&
        Object.keys(cells).some((one) => FLAG.test(one) && cells[one] === "true" && first.cells[one] === "false"),
    );
  if (!isExtraRow(difference) || group.facts.onceBy[group.name] !== "event") return undefined;
  const isLink = isOfEachTry(group, change.place) && Object.keys(change.cells).every((one) => /(^|_)id$/.test(one));
  const rows = isLink ? differences.flatMap((one) => (one.side === "extra" ? one.change : [])) : [change];
  return rows.some(isFlagged) ? "the service stores the repeat, and flags it" : undefined;
}

function likeRecordOfTry({ change, side }: StateDifference, { group, trial, clean }: Comparison): string | undefined {
  const { isScheduled, repeat, varying } = group.facts;
  // A scheduled task may log how much each run did, so that row can differ between runs.
  const isOfEachRun = isScheduled && isOfEachTry(group, change.place);
  if (side !== "extra") return isOfEachRun ? "each run writes it" : undefined;
  const hasAmount = namedAmountsIn(change, varying).some((one) => !one.includes("/"));
  if (change.kind !== "insert") return undefined;
  const isUsual = [...clean.end.changes, ...writesOnce(group)].some(({ place }) => place === change.place);
  if (trial.fault && !isUsual) return "only a fault writes it";
  if (!isOfEachTry(group, change.place) || (hasAmount && !isOfEachRun)) return undefined;
  if (repeat?.effect === "refused") return "a refused request writes it too";
  return mayBeLog(change.place) || describesReplay(group, change.place) ? "each try writes it" : undefined;
}

/**
 * Whether the row that a replay adds is about that request, and is not its work: the service never reads the table, and
 * the row has the HTTP method, or a word or flag that the first row lacks.
 */
function describesReplay(group: RouteGroup, place: string): boolean {
  const { unread, route, varying } = group.facts;
  if (!(group.name in group.facts.onceBy) || !unread.includes(place) || senseOfTable(place) === "effect") return false;
  const firsts = writesOnce(group).filter((one) => one.place === place);
  const isTelling = ([column, cell]: readonly [string, string | null]): boolean => {
    const isNewWord = /^[a-z_]+$/i.test(cell ?? "") && firsts.every(({ cells }) => cells[column] !== cell);
    return route.startsWith(`${cell} `) || (isNewWord && firsts.length > 0 && !(`${place}.${column}` in varying));
  };
  return writesOfRepeat(group).some(
    ({ change }) => change.place === place && Object.entries(change.cells).some(isTelling),
  );
}

/**
 * Recognizes a best-effort write: a fault has lost or left behind an unimportant row,
 * while the request did its other work.
 */
function likeBestEffort(difference: StateDifference, { group, trial, clean }: Comparison): string | undefined {
  const { change, side } = difference;
  const { onceBy, unread, varying, repeat } = group.facts;
  const isOtherText = side === "other" && [difference.actual, difference.expected].every((one) => one?.startsWith("["));
  const isOfNewRow = change.kind === "insert" && (side !== "other" || isOtherText);
  // Ignore amounts inside a JSON column of a log, because they only describe the work.
  const amounts = namedAmountsIn(change, varying).filter((one) => !(one.includes("/") && mayBeLog(change.place)));
  const hasNothingAtStake = !(group.name in onceBy) && amounts.length === 0;
  if (!trial.fault || !isOfNewRow || !hasNothingAtStake) return undefined;
  const others = clean.end.changes.filter(({ place }) => place !== change.place);
  if (!others.some(({ place }) => trial.end.changes.some((one) => one.place === place))) return undefined;
  if (isOtherText) return "a new row has another text";
  if (senseOfTable(change.place) === "effect") return undefined;
  if (mayBeLog(change.place)) return "it looks like a log";
  if (side === "extra") {
    // Check the request's other writes for amounts too: a half-written order has its amounts only in the missing items.
    const isPlain = others.every((one) => one.kind !== "call" && namedAmountsIn(one, varying).length === 0);
    return isPlain && repeat?.effect === "runs-again" ? "a failed try has left the row" : undefined;
  }
  const isCaught = trial.fault.id === "write-refused" && trial.end.responses[0]?.reading === "success";
  if (isCaught && !trial.end.isInJob) return "the service goes on without this row";
  // A missing row is not harmless if the request failed but still changed an amount, such as a balance.
  const hasPaid = trial.end.changes.some(({ cells, was = {} }) =>
    Object.keys(was).some((column) => isNamedAsQuantity(column) && isNumeric(cells[column])),
  );
  return unread.includes(change.place) && (hasSuccess(trial) || !hasPaid)
    ? "the journey never reads the row"
    : undefined;
}

/** Recognizes a timestamp such as `notified_at` that the service sets after its work, and whose error it ignores. */
function likeLostTimestamp(difference: StateDifference, { trial }: Comparison): string | undefined {
  if (difference.side !== "other") return undefined;
  const { column = "", actual, expected } = difference;
  const isCaught = trial.fault?.id === "write-refused" && trial.end.responses[0]?.reading === "success";
  const isOnlyTime = expected === "<today>" && actual === null && !TIME_OF_STATE.test(column);
  return isCaught && isOnlyTime ? "the service goes on without this timestamp" : undefined;
}

/** Recognizes "last writer wins": two requests overwrite a text, and running them in another order leaves the actual value. */
function likeLastWriter(difference: StateDifference, { group, trial }: Comparison): string | undefined {
  const { change, column = "" } = difference;
  const isOverwrittenText = change.kind === "update" && !isOtherAmount(difference) && !isState(column);
  // If an edit came while the job ran, a value of the other order is the job's result for the text before that edit.
  const isStale = trial.end.isInJob && trial.sent.some((member) => group.facts.requests[member]?.hasOtherValues);
  if (trial.fault || isStale || !isOverwrittenText) return undefined;
  const site = siteOfDifference(difference);
  const isOfOtherOrder = playsFor(group, trial).some(
    (other) =>
      new Set(other.sent).size > 1 && !differencesFrom(group, trial, other).map(siteOfDifference).includes(site),
  );
  return isOfOtherOrder ? "the other order of the requests leaves that value" : undefined;
}
