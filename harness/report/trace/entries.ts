/** Chooses the requests, steps, and faults that a trace shows, and puts them in their order. */

import { grouped } from "../../core/grouped.ts";
import type { FaultWindow, Recorded } from "../../model/run/history.ts";
import type { TrialEnd } from "../../model/run/route-facts.ts";
import { describe } from "../../model/target/operation.ts";
import { faultsAround } from "../advice/faults.ts";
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

/** Beyond this, requests that add nothing are only counted. */
const REQUESTS_MAX = 5;
const FAULTS_MAX = 6;
/** A worker finishes its job within this time after the last step that names the request. */
const JOB_MICROS = 200_000;
const REFUSALS = ["write-refused", "deadlock", "serialization-failure"];
/** They hit one moment, so their end says nothing. */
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

/** `subjects`: what the remarks are about, or refer to. */
export function shownRequests(
  { requests, witnesses, deeds }: Case,
  subjects: ReadonlySet<Subject>,
): readonly Recorded[] {
  if (requests.length <= REQUESTS_MAX) return requests;
  const telling = deeds.filter((deed) => subjects.has(deed.step) || (isLasting(deed) && deed.makers.length === 1));
  const makers = telling.flatMap((deed) => deed.makers.slice(0, 2)).slice(0, 2 * REQUESTS_MAX);
  // It may hold the key or the lock for which the last witness is refused.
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
  // Until other operations begin, whatever a worker does may be the job of these.
  const othersAt = history.attempts.find((one) => !found.requests.includes(one))?.invokedAt ?? Infinity;
  const firsts = new Set([...grouped(found.deeds, unitOf).values()].map(([first]) => first));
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
  // A missing step has no time. It stands after the last step of its operation.
  const isOfJob = missing.some(({ makers }) => makers.length === 0);
  const last = timed.findLastIndex(
    (one) =>
      isOfJob ||
      (one.type === "deed" ? found.own.includes(one.deed) : "request" in one && victims.includes(one.request)),
  );
  const absent = missing.map((deed): Entry => ({ type: "missing", at: Infinity, deed }));
  return timed.toSpliced(last + 1, 0, ...absent).filter((one, index, all) => !isImplied(one, all[index - 1]));
}

/** A process does this by itself: it finds no work, or uses tables that the requests and their jobs do not use. */
function isHousekeeping(deed: Deed, { deeds, own, violation }: Case): boolean {
  const { step } = deed;
  if (step.type !== "statement" || !isUnnamed(deed) || step.hasFailed) return false;
  const used = [...step.reads, ...step.writes];
  if (used.length === 0) return step.kind === "begin" || step.kind === "commit" || step.kind === "rollback";
  if (rowsOf(step) === 0 && (violation.harm !== "lost" || !hasValues(step))) return true;
  const isNear = (one: Deed): boolean =>
    isStatement(one) && (!isUnnamed(one) || own.includes(one)) && used.some((table) => one.step.writes.includes(table));
  // A key of Redis is not known by its table.
  return step.isBackground === true && /^(select|insert|update|delete|with)\b/.test(step.text) && !deeds.some(isNear);
}

/** Some faults are set up before the request, and wait for their step. They stand before that step. */
function momentOf({ fault, from, until }: FaultWindow, deeds: readonly Deed[]): number {
  const isHit = ({ step }: Deed): boolean => {
    if (step.type === "call") return fault === "processor" && step.response?.startsWith("2") === false;
    if (step.type === "disconnect") return fault === "reply-lost";
    return REFUSALS.includes(fault) && "result" in step && step.hasFailed === true && !/duplicate/i.test(step.result);
  };
  return deeds.find((deed) => deed.step.at >= from && deed.step.at <= until && isHit(deed))?.step.at ?? from;
}

/** Outside of the requests, a read that names none of them is a probe of the ground truth. `until`: the end of their work. */
function isShown(deed: Deed, shown: readonly Recorded[], until: number): boolean {
  const { step, makers, names } = deed;
  // A request whose client has left is a possible maker of all that follows.
  const waiting = makers.filter(({ completedAt }) => completedAt >= step.at);
  if (makers.length > 0) return (waiting.length > 0 ? waiting : makers).some((maker) => shown.includes(maker));
  if (step.at < (shown[0]?.invokedAt ?? 0)) return false;
  if (names.length > 0) return shown.some(({ attempt }) => names.includes(attempt.id));
  if (step.at > until) return false;
  if (step.worker !== undefined || (step.type === "statement" && step.isBackground)) return true;
  // After the last response, the replicas serve the setups of other operations.
  return shown.some(({ completedAt }) => completedAt >= step.at) && isChange(deed);
}

function endMatters({ fault, from, until }: FaultWindow, events: readonly Entry[]): boolean {
  const isFelt = events.some(({ at, type }) => type !== "fault" && at > from && at < until);
  return !MOMENTARY.has(fault) && isFelt && events.some(({ at }) => at > until && at < Infinity);
}

/** The automatic commit of a write needs no row if nothing came between them. */
function isImplied(entry: Entry, before: Entry | undefined): boolean {
  if (entry.type !== "deed" || before?.type !== "deed" || !isStatement(entry.deed)) return false;
  const { step } = entry.deed;
  return step.isAutocommit === true && entry.deed.fate === "committed" && before.deed.end === step;
}
