/**
 * White-box check: in every database snapshot, a key has its effect if and only if its record is completed. If only one
 * of the two exists, a crash at that moment loses or duplicates the operation.
 */

import { counted } from "../../../core/counted.ts";
import { chargeCountOf } from "../../../model/run/calls-of.ts";
import type { History, KeyGroup } from "../../../model/run/history.ts";
import { type Invariant, type Verdict, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { name } from "../../../model/run/responses.ts";
import {
  endedBefore,
  lastReading,
  type Reading,
  readingsOf,
  type Sight,
  type Subject,
  sightOf,
  subjectsOf,
} from "../evidence/effects/record-and-effect.ts";

export const atomicRecordAndEffect = {
  id: "atomic-record-and-effect",
  level: "must",
  statement: "The effect and the completed key record commit together: the database never has one without the other",

  check(history: History) {
    const { effects, records } = history.run.books;
    if (!records) return notNamed("key records");
    if (!effects) return notNamed("effects");
    const accused = new Map<KeyGroup, Violation>();
    let checked = 0;
    // Skips asynchronous operations, which write the record with their job and the effect later.
    const hasJob = ({ endpoint }: KeyGroup): boolean => history.run.endpoints[endpoint]?.pending !== undefined;
    const subjects = subjectsOf(history).filter(({ group }) => !hasJob(group));
    if (subjects.length === 0 && history.groups.some(hasJob)) {
      return { result: "skip", reason: "the operation finishes after its response (pending)", excused: true };
    }
    const readings = readingsOf(history);
    // Missing records count only if some snapshot has a record. Otherwise the `records` query may be wrong.
    const areRecordsRead = readings.some(({ states }) => states.size > 0);
    const finished = new Set<KeyGroup>();
    for (const reading of readings) {
      for (const subject of subjects) {
        if (accused.has(subject.group)) continue;
        const sight = sightOf(history, subject, reading);
        const isUnread = sight?.states === undefined && !areRecordsRead;
        const wasFinished = finished.has(subject.group);
        const judged = sight === null || isUnread ? "nothing" : judge(history, subject, reading, sight, wasFinished);
        if (isFinished(history, sight)) finished.add(subject.group);
        if (judged === "nothing") continue;
        checked += 1;
        if (judged !== "together") accused.set(subject.group, judged);
      }
    }
    return verdictOf(checked, [...accused.values()], "no database snapshot contained a finished key");
  },
} as const satisfies Invariant;

function notNamed(source: "key records" | "effects"): Verdict {
  const kind = source === "effects" ? "no-effects" : "no-records";
  return { result: "skip", kind, reason: `the target file names no ${source}`, excused: true };
}

function isFinished({ run }: History, sight: Sight | null): boolean {
  return sight?.states?.some((state) => run.completedStates.includes(state)) ?? false;
}

function judge(
  history: History,
  subject: Subject,
  reading: Reading,
  sight: Sight,
  wasFinished: boolean,
): "nothing" | "together" | Violation {
  const { effects, states } = sight;
  if (states === undefined) {
    // If the retention is unknown, the record may have expired.
    if (effects === 0 || subject.forgottenAt === Infinity) return "nothing";
    const found = wasFinished ? "no record any more, although its retention had not expired" : "no record";
    return accuse(history, subject, reading, sight, found, "a completed record");
  }
  const completed = states.filter((state) => history.run.completedStates.includes(state));
  if (effects > 0 && completed.length === 0) {
    return accuse(history, subject, reading, sight, "an unfinished record", "a completed record");
  }
  if (effects > 0 || completed.length < states.length) return "together";
  if (sight.success === null && !(reading.isLast && isCharged(history, subject))) return "nothing";
  if (!reading.isLast && cameLater(history, subject)) return "nothing";
  return accuse(history, subject, reading, sight, "a completed record", "an effect");
}

/** Whether the final snapshot has the effect. A service may write it shortly after the response. */
function cameLater(history: History, { references }: Subject): boolean {
  const effects = lastReading(history)?.effects;
  return references.some((reference) => (effects?.get(reference)?.length ?? 0) > 0);
}

/**
 * Whether the processor charged for this key. If so, the completed record cannot be a stored refusal, and needs an
 * effect.
 */
function isCharged(history: History, { references }: Subject): boolean {
  return references.some((reference) => chargeCountOf(history, reference) > 0);
}

function accuse(
  history: History,
  subject: Subject,
  reading: Reading,
  sight: Sight,
  record: string,
  expected: string,
): Violation {
  const { effects, states, first, success } = sight;
  const endedAt = endedBefore(history, subject, sight);
  const witness = success ?? first;
  const seen = effects === 0 ? `${record} and no effect` : `${counted(effects, "effect")} and ${record}`;
  const after = Number.isFinite(endedAt) && endedAt <= reading.at;
  const when = after
    ? `${Math.round((reading.at - endedAt) / 1000)} ms after the last response for key ${subject.group.key}`
    : "after all writes had stopped";
  return violation([witness], {
    kind: effects === 0 ? "record-without-effect" : "effect-without-record",
    message: `${name(witness)}: ${when}, the database held ${seen}`,
    expected,
    actual: states === undefined ? "no record" : `${counted(effects, "effect")}, record ${states.join(", ")}`,
  });
}
