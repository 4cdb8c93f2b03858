/** Chooses the requests, steps, and faults that a trace shows, and puts them in their order. */

import { firstOfEach } from "../../core/grouped.ts";
import type { FaultWindow, Recorded } from "../../model/run/history.ts";
import type { TrialEnd } from "../../model/run/route-facts.ts";
import { describe } from "../../model/target/operation.ts";
import { isDataStatement } from "../../model/text/sql.ts";
import { faultsAround } from "../failures/active-faults.ts";
import type { Case } from "./case.ts";
import {
  type Deed,
  type Entry,
  hasValues,
  isChange,
  isLasting,
  isStatement,
  isUnnamed,
  rowsOf,
  type Subject,
} from "./timeline.ts";

/** If there are more requests than this, the trace shows only the informative ones and counts the rest. */
const REQUESTS_MAX = 5;
const FAULTS_MAX = 6;
/** A job is assumed to finish within this time after the last step that refers to its request. */
const JOB_MICROS = 200_000;
const REFUSALS = ["write-refused", "deadlock", "serialization-failure"];
/** Faults that take effect at a single moment, so the trace does not show their end. */
const MOMENTARY = new Set([
  "throw",
  "processor",
  "write-refused",
  "deadlock",
  "serialization-failure",
  "reply-lost",
  "sessions-ended",
  "lost-holder",
  "commit-refused",
  "worker-error",
  "store-evicts",
]);

/** Selects the requests to show. `subjects` holds the steps and requests that remarks refer to. */
export function shownRequests(
  { requests, witnesses, deeds }: Case,
  subjects: ReadonlySet<Subject>,
): readonly Recorded[] {
  if (requests.length <= REQUESTS_MAX) return requests;
  const telling = deeds.filter((deed) => subjects.has(deed.step) || (isLasting(deed) && deed.makers.length === 1));
  const makers = telling.flatMap((deed) => deed.makers.slice(0, 2)).slice(0, 2 * REQUESTS_MAX);
  // Also show a request that overlaps the last witness. It may hold the key or lock that caused the witness to be
  // refused.
  const last = witnesses.at(-1);
  const rival = requests.find(
    (one) => last && one !== last && one.invokedAt < last.completedAt && last.invokedAt < one.completedAt,
  );
  const kinds = new Set<string>();
  return requests.filter((one) => {
    const kind = `${one.attempt.operation} ${describe(one.outcome)}`;
    const isNew = !kinds.has(kind) && kinds.size < 2 * REQUESTS_MAX;
    kinds.add(kind);
    return isNew || [witnesses[0], last, rival].includes(one) || subjects.has(one) || makers.includes(one);
  });
}

export function entriesOf(
  found: Case,
  shown: readonly Recorded[],
  missing: readonly Deed[],
  ageings: TrialEnd["ageings"] = [],
): readonly Entry[] {
  const { history, victims } = found;
  const unitOf = ({ step }: Deed): unknown => (step.type === "call" ? step : step.transaction);
  const late = found.deeds.filter(
    ({ makers, names }) => makers.length === 0 && shown.some(({ attempt }) => names.includes(attempt.id)),
  );
  const until = Math.max(
    ...shown.map(({ completedAt }) => completedAt),
    ...late.map(({ step }) => step.at + JOB_MICROS),
  );
  // Until other operations begin, any step of a worker may belong to a job of the traced requests.
  const othersAt = history.attempts.find((one) => !found.requests.includes(one))?.invokedAt ?? Infinity;
  const firsts = new Set(firstOfEach(found.deeds, unitOf));
  const units = new Set(
    found.deeds
      .filter((deed) => found.own.includes(deed) || !isHousekeeping(deed, found))
      .filter((deed) => deed.makers.length === 0 || firsts.has(deed))
      .filter(
        (deed) =>
          (found.violation.route && deed.makers.length === 0) ||
          isShown(deed, shown, deed.step.worker === undefined ? until : Math.max(until, othersAt)),
      )
      .map(unitOf),
  );
  const deeds = found.deeds.filter((deed) => units.has(unitOf(deed)));
  const faults = (found.isTrial ? history.faults : faultsAround(history, shown))
    .filter(({ fault, from }) => fault !== "replica-ended" || from <= until)
    .slice(0, FAULTS_MAX);
  const events: Entry[] = [
    ...faults.map((fault): Entry => ({ type: "fault", at: momentOf(fault, deeds), fault })),
    ...ageings.map((one): Entry => ({ type: "ageing", ...one })),
    ...shown.map((request): Entry => ({ type: "request", at: request.invokedAt, request })),
    ...deeds.map((deed): Entry => ({ type: "deed", at: deed.step.at, deed })),
    ...shown.map((request): Entry => ({ type: "response", at: request.completedAt, request })),
  ];
  const ends = faults.flatMap((fault): Entry[] =>
    endMatters(fault, events) ? [{ type: "healed", at: fault.until, fault }] : [],
  );
  const timed = [...events, ...ends].sort((one, other) => (one.at === other.at ? 0 : one.at - other.at));
  // A missing step has no timestamp, so insert it after the last step of its operation.
  const isOfJob = missing.some(({ makers }) => makers.length === 0);
  const last = timed.findLastIndex(
    (one) =>
      isOfJob ||
      (one.type === "deed" ? found.own.includes(one.deed) : "request" in one && victims.includes(one.request)),
  );
  const absent = missing.map((deed): Entry => ({ type: "missing", at: Infinity, deed }));
  return timed.toSpliced(last + 1, 0, ...absent).filter((one, index, all) => !isImplied(one, all[index - 1]));
}

/**
 * Whether the statement is unrelated background activity: a poll that finds no work, or access to tables that the
 * requests and their jobs do not use.
 */
function isHousekeeping(deed: Deed, { deeds, own, violation }: Case): boolean {
  const { step } = deed;
  if (step.type !== "statement" || !isUnnamed(deed) || step.hasFailed) return false;
  const used = [...step.reads, ...step.writes];
  if (used.length === 0) return step.kind === "begin" || step.kind === "commit" || step.kind === "rollback";
  if (rowsOf(step) === 0 && (violation.harm !== "lost" || !hasValues(step))) return true;
  const isNear = (one: Deed): boolean =>
    isStatement(one) && (!isUnnamed(one) || own.includes(one)) && used.some((table) => one.step.writes.includes(table));
  // Consider only SQL, because Redis keys cannot be matched by table.
  return step.isBackground === true && isDataStatement(step.text) && !deeds.some(isNear);
}

/**
 * The time at which to show a fault. Some faults are armed before the request and fire at a later step, so they appear
 * right before that step.
 */
function momentOf({ fault, from, until }: FaultWindow, deeds: readonly Deed[]): number {
  const isHit = ({ step }: Deed): boolean => {
    if (step.type === "call") return fault === "processor" && step.response?.startsWith("2") === false;
    if (step.type === "disconnect") return fault === "reply-lost";
    return REFUSALS.includes(fault) && "result" in step && step.hasFailed === true && !/duplicate/i.test(step.result);
  };
  return deeds.find((deed) => deed.step.at >= from && deed.step.at <= until && isHit(deed))?.step.at ?? from;
}

/**
 * Whether the trace shows this step. A read that belongs to no request is hidden, because it is a ground truth query.
 * `until` is when the work of the shown requests ends.
 */
function isShown(deed: Deed, shown: readonly Recorded[], until: number): boolean {
  const { step, makers, names } = deed;
  // Prefer requests whose client is still waiting, because an abandoned request is a candidate for every later step.
  const waiting = makers.filter(({ completedAt }) => completedAt >= step.at);
  if (makers.length > 0) return (waiting.length > 0 ? waiting : makers).some((maker) => shown.includes(maker));
  if (step.at < (shown[0]?.invokedAt ?? 0)) return false;
  if (names.length > 0) return shown.some(({ attempt }) => names.includes(attempt.id));
  if (step.at > until) return false;
  if (step.worker !== undefined || (step.type === "statement" && step.isBackground)) return true;
  // Hide steps after the last response, because they belong to the setup of other operations.
  return shown.some(({ completedAt }) => completedAt >= step.at) && isChange(deed);
}

function endMatters({ fault, from, until }: FaultWindow, events: readonly Entry[]): boolean {
  const isFelt = events.some(({ at, type }) => type !== "fault" && at > from && at < until);
  return !MOMENTARY.has(fault) && isFelt && events.some(({ at }) => at > until && at < Infinity);
}

/** Whether the entry is an autocommit that directly follows its write, and so needs no row. */
function isImplied(entry: Entry, before: Entry | undefined): boolean {
  if (entry.type !== "deed" || before?.type !== "deed" || !isStatement(entry.deed)) return false;
  const { step } = entry.deed;
  return step.isAutocommit === true && entry.deed.fate === "committed" && before.deed.end === step;
}
