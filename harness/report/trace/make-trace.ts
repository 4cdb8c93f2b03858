/** Makes the trace of one violation from the history of its scenario. A scenario without recorded steps gives a shorter one. */

import { counted } from "../../core/counted.ts";
import type { Recorded } from "../../model/run/history.ts";
import type { TrialEnd } from "../../model/run/route-facts.ts";
import { curlOf } from "../failures/curl.ts";
import { shownAttempt } from "../failures/shown-attempt.ts";
import type { ReportedTrace, TraceRow } from "../reported-trace.ts";
import type { Case } from "./case.ts";
import { entriesOf, shownRequests } from "./entries.ts";
import { foldedAroundHarm } from "./harm-window.ts";
import { ageingWords, rowOf } from "./row-words.ts";
import { type Deed, type Entry, isChange, isStatement, isUnnamed, type Remark, type Subject } from "./timeline.ts";

/** The maximum number of labelled requests. The rest appear only in the history. */
const LABELS_MAX = 60;
/** The minimum duration that counts as waiting. Shorter steps overlap by chance. */
const WAIT_MICROS_MIN = 3_000;

/** What an engine knows about a failure, beyond its recorded steps. */
export interface Diagnosis {
  readonly remarks: readonly Remark[];
  /** The steps that a fault-free request takes, but that are missing from the failed trial. */
  readonly missing?: readonly Deed[];
  /** Selects the rows to collapse in a long trace. */
  readonly fold?: typeof foldedAroundHarm;
  readonly end?: Pick<TrialEnd, "ageings" | "agedMs" | "hasRedelivered">;
}

/** Returns null if the violation names no request. */
export function traceOf(found: Case, diagnose: (found: Case) => Diagnosis): ReportedTrace | null {
  if (found.requests.length === 0) return null;
  const { history } = found;
  const { remarks, missing = [], fold = foldedAroundHarm, end } = diagnose(found);
  const subjects = subjectsOf(remarks);
  const shown = shownRequests(found, subjects);
  const { ageings, agedMs, hasRedelivered } = end ?? {};
  const entries = entriesOf(found, shown, missing, ageings);
  const folded = fold(entries, subjects, found);
  return {
    labels: labelsOf(found, shown),
    rows: rowsOf(found, shown, entries, remarks, folded),
    omissions: [
      ...omissionsOf(found, shown),
      ...cutOff(found, remarks, entries),
      ...untied(found, remarks, entries),
      ...(hasRedelivered ? ["The job stayed claimed, so Idemproof put it back into its queue, as a sweep would."] : []),
      // The ageing gets no row if its moment was not recorded.
      ...(agedMs && !ageings ? [`In this trial, ${ageingWords(agedMs)}.`] : []),
    ],
    ...(history.run.outlivesRun && {
      curl: [...new Set(shown.map(({ attempt }) => curlOf(shownAttempt(attempt, history), history.run)))],
    }),
    logs: (history.trace?.logs ?? []).map((log) => ({ ...log, lines: [...log.lines] })),
  };
}

function subjectsOf(remarks: readonly Remark[]): ReadonlySet<Subject> {
  const subjects = new Set(remarks.map(({ about }) => about));
  for (const { words } of remarks) words((subject) => `${subjects.add(subject).size}`);
  return subjects;
}

function rowsOf(
  found: Case,
  shown: readonly Recorded[],
  entries: readonly Entry[],
  remarks: readonly Remark[],
  folded: ReadonlySet<Entry>,
): TraceRow[] {
  const subjectOf = (entry: Entry): Subject | null =>
    "deed" in entry ? entry.deed.step : entry.type === "response" ? entry.request : null;
  const numbers = new Map(entries.map((entry, index) => [subjectOf(entry), index + 1]));
  const stepOf = (subject: Subject): string =>
    numbers.has(subject) ? `step ${numbers.get(subject)}` : "a step that is left out";
  const began = shown[0]?.invokedAt ?? 0;
  const waits = entries.map((_, index) => awaitedBy(entries, index));
  const named = new Set(entries.map((entry, index) => (folded.has(entry) ? undefined : waits[index])));
  return entries.map((entry, index) => {
    const awaited = waits[index];
    const { notes: facts = [], ...row } = rowOf(entry, found, shown);
    const own = remarks.filter(({ about }) => about === subjectOf(entry));
    const [mark, ...marks] = own.flatMap(({ isMark, words }) => (isMark ? words(stepOf) : []));
    const notes = [
      ...marks,
      ...own.flatMap(({ isMark, words }) => (isMark ? [] : words(stepOf))),
      ...(awaited === undefined ? [] : [`its result comes only after step ${awaited + 1}`]),
      ...facts,
    ];
    return {
      ...row,
      ...(Number.isFinite(entry.at) && { atMs: Math.round((entry.at - began) / 100) / 10 }),
      ...(mark !== undefined && { mark }),
      ...(notes.length > 0 && { notes }),
      ...(entry.type === "deed" && found.isOfKey(entry.deed) && { isOfKey: true as const }),
      ...(folded.has(entry) && !named.has(index) && { isFolded: true as const }),
    };
  });
}

/**
 * The index of the entry that a write has waited for: the end of a competing transaction, or of a fault. Rows are
 * ordered by start time, which would hide the wait.
 */
function awaitedBy(entries: readonly Entry[], index: number): number | undefined {
  const entry = entries[index];
  if (entry?.type !== "deed" || !isStatement(entry.deed) || entry.deed.step.kind !== "write") return undefined;
  const { endedAt, writes } = entry.deed.step;
  if (endedAt === null || endedAt - entry.at < WAIT_MICROS_MIN) return undefined;
  const isRival = ({ step }: Deed): boolean =>
    step.type === "statement" &&
    step.kind === "write" &&
    (writes.length === 0 ? step.writes.length === 0 : step.writes.some((table) => writes.includes(table)));
  const ends = new Set(
    entries.map((one) =>
      one.type === "deed" && isRival(one.deed) && one.deed.end !== one.deed.step ? one.deed.end : null,
    ),
  );
  const isEnd = (other: Entry): boolean =>
    other.type === "deed" ? ends.has(other.deed.step) : other.type === "healed";
  const last = entries.findLastIndex((other, place) => place > index && other.at < endedAt && isEnd(other));
  return last < 0 ? undefined : last;
}

/** Maps attempt ids and operation markers to short labels such as `A2`. Skips markers that several operations share. */
function labelsOf({ requests, labelOf, letterOf }: Case, shown: readonly Recorded[]): Record<string, string> {
  const labelled = [...new Set([...shown, ...requests])].slice(0, LABELS_MAX);
  const markers = labelled.filter((one) =>
    labelled.every((other) => other.attempt.reference !== one.attempt.reference || letterOf(other) === letterOf(one)),
  );
  return Object.fromEntries([
    ...labelled.map((one) => [one.attempt.id, labelOf(one)]),
    ...markers.map((one) => [one.attempt.reference, `operation ${letterOf(one)}`]),
  ]);
}

function omissionsOf({ history: { trace, run }, requests, deeds }: Case, shown: readonly Recorded[]): string[] {
  const more = requests.length - shown.length;
  const hasStatements = trace?.hasStatements ?? deeds.some(({ step }) => step.type === "statement");
  const isShared = deeds.some(({ makers }) => makers.length > 1 && makers.some((maker) => shown.includes(maker)));
  return [
    ...(more > 0 ? [`${counted(more, "more request")} ${more === 1 ? "is" : "are"} left out.`] : []),
    ...(hasStatements || trace?.unseen !== undefined
      ? []
      : [
          run.outlivesRun
            ? "SQL is not shown: Idemproof sees it only if it starts the service, and not with a URL."
            : "The statements of these requests were not recorded.",
        ]),
    ...(trace?.unseen ?? []).map(
      (store) => `What the service sends to ${store} is not shown: Idemproof cannot listen to that store.`,
    ),
    ...(trace === undefined && deeds.some(({ step, makers }) => step.type === "statement" && makers.length === 0)
      ? ["A job ran in a replica meanwhile. Some of its statements are shown as those of the request there."]
      : []),
    ...(isShared ? ["Several requests were at work at once, so the record cannot tie every step to one of them."] : []),
    ...(deeds.some(({ step }) => step.at === Infinity)
      ? ["The calls to the processor are in their own order. Their times were not recorded."]
      : []),
  ];
}

/**
 * Warns that the recording was truncated. The warning is omitted if recorded steps continue past the last row, unless a
 * step that seems lost may be in the truncated part.
 */
function cutOff({ history: { trace }, violation }: Case, remarks: readonly Remark[], entries: readonly Entry[]) {
  const goesOn = (trace?.steps.at(-1)?.at ?? 0) > (entries.at(-1)?.at ?? Infinity);
  const isWhole = goesOn && violation.harm !== "lost" && remarks.some(({ isMark }) => isMark);
  return trace?.isCut && !isWhole ? ["The service made more steps than a trace keeps."] : [];
}

function untied({ history: { trace }, violation }: Case, remarks: readonly Remark[], entries: readonly Entry[]) {
  const isUnmarked = trace?.hasStatements && violation.harm === "twice" && !remarks.some(({ isMark }) => isMark);
  const hasJob = entries.some((one) => one.type === "deed" && isUnnamed(one.deed) && isChange(one.deed));
  return [
    ...(isUnmarked ? ["The record ties none of these steps to the second effect."] : []),
    ...(hasJob && !trace?.isAlone
      ? ["Some background steps name no operation, so they may belong to another one."]
      : []),
  ];
}
