/** The repairs for actions without a key. The group's trials provide their evidence. */
import { counted } from "../../../../core/counted.ts";
import { hasSucceeded } from "../../../../model/run/responses.ts";
import type { RelatedEntry } from "../../../judge/ledger/related-entries.ts";
import { symptomOf } from "../../failures/keyless-symptom.ts";
import type { Incident } from "../incident.ts";
import { blindGuardOf } from "../key-steps.ts";
import { fitsOneTransaction, readsWithoutLock } from "../preconditions.ts";
import { overlapsAny } from "../proof.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted } from "../statements.ts";
import { evidenceOf, isInOneDatabase, isSequence, trialsOf, wrongMeasures } from "./related.ts";

export const guardTheWrite: Repair = {
  id: "guard-the-write",
  title: "check and write in one step, so that overlapping requests cannot both pass",
  code: "update invoices set state = 'paid' where id = $1 and state = 'open'\n-- go on only if this changed a row",
  text: "Two requests can both pass a check before either one writes. Put the check into the update, and go on only if it changed a row. Or lock a row that both need (`for update`) before you check. Or let a unique constraint refuse the second row.",
  precondition: readsWithoutLock,
  evidence: byOverlap("twice"),
};

export const claimEachItem: Repair = {
  id: "claim-each-item",
  title: "let only one run take an item",
  code: "select … from notices where state = 'due' for update skip locked\n-- do the work and mark the item in this transaction",
  text: "Two runs can list the same item before either has marked it. Claim each item before its work: with `for update skip locked` in the transaction that marks it, or with a conditional update. A lock helps only if every job that handles these items takes it.",
  precondition: readsWithoutLock,
  evidence: byOverlap("twice"),
};

export const updateInPlace: Repair = {
  id: "update-in-place",
  title: "let the database compute the new number, or lock its row before you read it",
  code: "update accounts set balance = balance - $2 where id = $1 and balance >= $2",
  text: "If two requests read a number and each writes its own result, the later write erases the earlier one. Add or subtract in the update itself, or read the row with `for update`.",
  precondition: readsWithoutLock,
  evidence(incident) {
    const isSmaller = ({ trial, group, tallies }: RelatedEntry): boolean =>
      tallies.some(
        ({ site, most }) =>
          most === 0 && typeof trial.values[site] === "number" && group.measures[site]?.kind !== "count",
      );
    const { entry } = trialsOf(incident);
    const hasRivals =
      entry !== undefined && entry.use.attempts.filter((one) => hasSucceeded(incident.history, one)).length > 1;
    return hasRivals && isSmaller(entry) ? byOverlap("lost")(incident) : null;
  },
};

export const sayDoneWhenDone: Repair = {
  id: "say-done-when-done",
  title: 'say "done" only when the work can no longer fail',
  code: "state: 'draft' → 'sending' → 'sent'\n-- while it is 'sending', respond 409 \"in progress\" with Retry-After",
  text: 'A client that is told "done" does not try again. Give work in flight a state of its own, and respond "in progress" to a duplicate that finds it. Or let the duplicate wait for a lock until the first request has ended.',
  evidence(incident) {
    const { entry } = trialsOf(incident);
    if (entry === undefined || symptomOf(incident.history, entry) !== "done-too-early") return null;
    return evidenceOf(incident, "The duplicate got the response of a finished request, and the first then failed.");
  },
};

export const commitStateWithEffect: Repair = {
  id: "commit-state-with-effect",
  title: "commit the state that says done in the transaction of the effect",
  code: "begin; update invoices set state = 'paid' …; insert into movements …; commit",
  text: "If the two commit apart, a fault between them leaves one without the other. The next try then repeats the effect, or skips it.",
  precondition: fitsOneTransaction,
  evidence(incident) {
    const entry = faultedAlone(incident);
    const [first] = entry?.use.attempts ?? [];
    if (entry === undefined || first === undefined || entry.trial.fault?.id === "call-failed") return null;
    const isOfTables = wrongMeasures(entry).every(({ source }) => source !== "call");
    // One transaction may not be enough if the action calls a dependency, or reported success despite the error.
    const mayNeedMore =
      hasSucceeded(incident.history, first) ||
      Object.values(entry.group.measures).some(({ source }) => source === "call");
    if (
      !isOfTables ||
      !isInOneDatabase(incident, Object.values(entry.group.measures)) ||
      (entry.harms[0] === "lost" && mayNeedMore)
    )
      return null;
    return evidenceOf(incident, `${faultFact(entry)} A part of its work stayed.`);
  },
};

export const leaveFailedWorkOpen: Repair = {
  id: "leave-failed-work-open",
  title: "leave the work to the next try when a step fails",
  code: "try { …the work…; mark it as done } catch (error) { give the claim back; throw error }",
  text: "Mark the work as done only after its last step, and do not swallow the error of a step. If you claim the work first, give the claim back on an error, and let it expire after a crash.",
  evidence(incident) {
    const entry = faultedAlone(incident);
    const [first, ...later] = entry?.use.attempts ?? [];
    if (entry?.harms[0] !== "lost" || first === undefined) return null;
    const success = hasSucceeded(incident.history, first) ? " It reported success." : "";
    return evidenceOf(
      incident,
      `${faultFact(entry)}${success}${later.length > 0 ? " No later try finished the work." : ""}`,
    );
  },
};

export const providerKeyFromItem: Repair = {
  id: "provider-key-from-item",
  title: "give the call a provider key that is made from its invoice, order, or other item",
  code: "stripe.paymentIntents.create(…, { idempotencyKey: 'collect-' + invoice.id })",
  text: "A call cannot commit with your write, so the next try makes it again. The provider recognises that only by an equal provider key, and Stripe’s SDKs make up a new one for each call unless you pass one. If your provider takes none, ask it about the first call instead.",
  evidence(incident) {
    const entry = faultedAlone(incident);
    const call =
      entry && wrongMeasures(entry).find(({ source, traits }) => source === "call" && traits.includes("money"));
    if (entry?.harms[0] !== "twice" || call === undefined) return null;
    return evidenceOf(incident, `${faultFact(entry)} After the next try, ${call.place} has taken effect too often.`);
  },
};

export const refuseBeforeWriting: Repair = {
  id: "refuse-before-writing",
  title: "leave no effect behind when you refuse a request",
  code: "if (isPaid) { await rollback(); return conflict(); }   // before any call",
  text: "A client that is refused takes it that nothing has happened. Decide before the first write or call, or roll back on a refusal.",
  evidence(incident) {
    const { entry, group } = trialsOf(incident);
    if (entry?.harms[0] !== "twice") return null;
    const shown = [...group.filter(isSequence), entry].find(
      (one) => one.harms.length > 0 && symptomOf(incident.history, one) === "refusal-took-effect",
    );
    return shown
      ? evidenceOf(incident, `In "${shown.trial.words}", a request was refused and still took effect.`)
      : null;
  },
};

export const skipWhatIsDone: Repair = {
  id: "skip-what-is-done",
  title: "record that the work is done, and do it only if that record is missing",
  code: "update invoices set state = 'paid' where id = $1 and state = 'open'\n-- do the work only if this changed a row, in the same transaction",
  text: "Only your data can tell a repeat from a first try. Change a state with a conditional update, and do the work only if that changed a row. Or make the effect unique by its object.",
  evidence(incident) {
    const { entry, group } = trialsOf(incident);
    const sequence = group.find((one) => isSequence(one) && one.harms[0] === "twice");
    if (sequence === undefined || entry?.harms[0] !== "twice") return null;
    const found = evidenceOf(incident, `It needs no overlap and no fault: "${sequence.trial.words}" shows it.`);
    const [first, again] = sequence.use.attempts;
    const guard = first && again && blindGuardOf(incident, first, again);
    if (guard === undefined) return found;
    const fact = `${quoted(guard.read)} found ${counted(guard.rows, "row")} both times, although ${quoted(guard.insert)} was committed in between.`;
    return {
      ...found,
      facts: [fact, ...found.facts],
      text: "The check for finished work runs again, but does not see the rows that the first try inserted. Compare its condition with the values of that insert: a null matches nothing. Also make the effect unique by its object.",
    };
  },
};

export const checkTheLimit: Repair = {
  id: "check-the-limit",
  title: "refuse a request when the limited thing is taken",
  code: "update shows set seats = seats - 1 where id = $1 and seats > 0\n-- refuse the request if this changed no row",
  text: "Put the limit into a conditional update or a constraint, so that it also holds for overlapping requests. If all these requests may win, raise `winners`, or let the setup make less of the thing.",
  evidence(incident) {
    const { entry, group } = trialsOf(incident);
    const hasTooMany = (one: RelatedEntry): boolean => symptomOf(incident.history, one) === "too-many-winners";
    const sequence = group.find((one) => isSequence(one) && hasTooMany(one));
    if (sequence === undefined || entry === undefined || !hasTooMany(entry)) return null;
    return evidenceOf(incident, `It needs no overlap: "${sequence.trial.words}" shows it.`);
  },
};

/** Builds an evidence check that holds if overlap alone causes the harm, and no sequential trial has it. */
function byOverlap(harm: "twice" | "lost"): (incident: Incident) => Evidence | null {
  return (incident) => {
    const { entry, group } = trialsOf(incident);
    const hasHarm = ({ harms }: RelatedEntry): boolean => harms[0] === harm;
    const sequences = group.filter((one) => isSequence(one) && one.trial.sent.length > 1);
    if (entry === undefined || !hasHarm(entry) || sequences.length === 0 || sequences.some(hasHarm)) return null;
    const isPlainRace = (one: RelatedEntry): boolean => !isSequence(one) && !one.trial.fault && hasHarm(one);
    if (!isPlainRace(entry) && !(overlapsAny(entry.use.attempts) && group.some(isPlainRace))) return null;
    return evidenceOf(incident, "It needs overlap, and no fault. One after another, they did not show it.");
  };
}

/** The failed trial if it has no overlap, or else one without overlap that has the same fault and harm. */
function faultedAlone(incident: Incident): RelatedEntry | undefined {
  const { entry, group } = trialsOf(incident);
  if (entry?.trial.fault === undefined) return undefined;
  const failureOf = ({ trial, harms }: RelatedEntry): string => JSON.stringify([trial.fault, harms]);
  return [entry, ...group].find((one) => failureOf(one) === failureOf(entry) && !overlapsAny(one.use.attempts));
}

function faultFact({ trial }: RelatedEntry): string {
  return `The first try met one fault, at ${trial.fault?.place}.`;
}
