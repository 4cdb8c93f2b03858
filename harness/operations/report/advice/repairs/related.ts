/** The repairs for several messages about one object. The group's trials provide their evidence. */

import type { RelatedMeasure } from "../../../../model/run/related.ts";
import { oldStateOf, type RelatedEntry, relatedEntriesOf } from "../../../judge/ledger/related-entries.ts";
import type { Incident } from "../incident.ts";
import { fitsOneTransaction, readsWithoutLock } from "../preconditions.ts";
import type { Evidence, Repair } from "../repair.ts";
import { areInOneDatabase } from "./stores.ts";

/** The most attempts to show as evidence. More would only lengthen the report. */
const ATTEMPTS_MAX = 4;

export const lockTheObject: Repair = {
  id: "lock-the-object",
  title: "let every handler lock the object before it reads its state",
  code: "update orders set status = 'paid' where id = $1 and status = 'pending'\n-- fulfil only if this changed a row, in the same transaction",
  text: "Both handlers can read the old state before either one writes. A lock helps only if all of them take it.",
  precondition: readsWithoutLock,
  evidence(incident) {
    const { entry, group } = trialsOf(incident);
    const isTwice = ({ harms }: RelatedEntry): boolean => harms.includes("twice");
    if (entry === undefined || !isTwice(entry) || group.some((one) => isTwice(one) && isSequence(one))) return null;
    if (!["at-once", "interleaving"].includes(entry.trial.kind)) return null;
    return evidenceOf(incident, "One after the other, in each order, the messages took effect once.");
  },
};

export const oneEffectPerObject: Repair = {
  id: "one-effect-per-object",
  title: "make the effect unique by its object, not by the id of a message",
  code: "create unique index on credits (payment_id);\ninsert into credits (payment_id, …) values ($1, …) on conflict do nothing",
  text: "Each message has its own id, and a return page has none. Only the object is the same in all of them.",
  explains: [lockTheObject],
  evidence(incident) {
    const { entry, group } = trialsOf(incident);
    const sequence = group.find((one) => one.harms.includes("twice") && isSequence(one));
    if (sequence === undefined || !entry?.harms.includes("twice")) return null;
    return evidenceOf(incident, `It needs no race: ${sequence.trial.words} shows it.`);
  },
};

export const applyOnlyNewerEvents: Repair = {
  id: "apply-only-newer-events",
  title: "keep the newest state of the object, whichever event comes last",
  code: "insert into subscriptions (id, status, event_at) values ($1, $2, $3)\non conflict (id) do update set status = $2, event_at = $3 where subscriptions.event_at < $3",
  text: "Store the time of the newest event, and skip older ones. If the object does not exist yet, create it, or refuse the event so that it comes again. Or fetch the object from the sender.",
  evidence(incident) {
    const { entry } = trialsOf(incident);
    if (entry?.harms[0] !== "lost") return null;
    const [fact] = entry.tallies.flatMap(({ site, least }) => {
      const old = least === 0 ? oldStateOf(entry, site) : undefined;
      return old ? `${old.late} came late, and ${site} is as after ${old.older.words}.` : [];
    });
    return fact === undefined ? null : evidenceOf(incident, fact);
  },
};

export const acknowledgeAfterCommit: Repair = {
  id: "acknowledge-after-commit",
  title: "commit the id of a message with its effect, and acknowledge only then",
  code: "begin; insert into inbox (id) values ($1); …the effect…; commit\n-- on any error: roll back, and respond with a 5xx",
  text: "A sender delivers a message again only until it gets a 2xx. If the id and the effect commit apart, a fault between them loses the effect or repeats it.",
  precondition: fitsOneTransaction,
  evidence(incident) {
    const { entry } = trialsOf(incident);
    const fault = entry?.trial.fault;
    if (entry === undefined || fault === undefined) return null;
    const wrong = wrongMeasures(entry);
    const hasRepeatedCall = entry.harms[0] === "twice" && wrong.some(({ source }) => source === "call");
    if (hasRepeatedCall || !isInOneDatabase(incident, wrong)) return null;
    return evidenceOf(incident, `The handler of ${fault.member} met the fault once, at ${fault.place}.`);
  },
};

export function trialsOf({ history, last }: Incident) {
  const entries = relatedEntriesOf(history);
  const entry = entries.find(({ trial }) => trial.reference === last.attempt.reference);
  return { entry, group: entries.filter(({ group }) => group === entry?.group) };
}

export function wrongMeasures({ group, tallies }: RelatedEntry): readonly RelatedMeasure[] {
  return tallies.flatMap(({ site, isProof, least }) => (isProof && least !== 1 ? (group.measures[site] ?? []) : []));
}

export function isInOneDatabase(incident: Incident, measures: readonly RelatedMeasure[]): boolean {
  const tables = measures.flatMap(({ source, place }) => (source === "table" ? place : []));
  return areInOneDatabase(incident, tables);
}

export function isSequence({ trial }: RelatedEntry): boolean {
  return ["clean", "order", "repeat"].includes(trial.kind);
}

export function evidenceOf({ witnesses }: Incident, fact: string): Evidence {
  return { facts: [fact], attempts: witnesses.slice(0, ATTEMPTS_MAX) };
}
