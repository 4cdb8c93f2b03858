/**
 * Compares one measure of one trial with the clean trials of a flow: an operation, and the messages that Stripe sends
 * after it. The clean trials are the beginnings of the clean order, so they show what each message adds.
 */
import type { RelatedTrial } from "../../model/run/related.ts";
import type { GroupEvidence, Known, Value } from "./related-evidence.ts";
import type { Difference } from "./related-rules.ts";

const STATE = /status|state/i;
/** Rows that differ in such a column record different things. */
const SORT = /status|state|kind|type|object|direction|account|template|subject|action|name/i;
/** Such a column may only say which message did the work. */
const ORIGIN = /source|origin|via|channel|trigger|(_b|B)y$/;

export function flowDifference(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  if (trial.kind === "clean") return addedAgain(evidence, measure, trial);
  const difference = otherEnd(evidence, measure, trial);
  // A wrong clean order is no standard for the others.
  const isWrong = (one: RelatedTrial) => one.kind === "clean" && addedAgain(evidence, measure, one)?.isProof;
  return difference === null || evidence.group.trials.some(isWrong) ? null : difference;
}

/** Even in the clean order, its last message adds what an earlier one about the same fact has added. */
function addedAgain(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  const { members, sameFacts = [] } = evidence.group;
  const steps = evidence.stepsOf(measure);
  const last = trial.sent.length - 1;
  const earlier = members.findIndex(
    (name, index) =>
      steps[index] === steps[last] && sameFacts.some(([one, other]) => one === name && other === members[last]),
  );
  const due = evidence.clean(members.slice(0, last));
  if (!steps[last] || earlier < 0 || due === undefined || !evidence.haveSameRows(measure, due, trial)) return null;
  const isProof = measure.kind === "count" ? areAlike(evidence, measure, [earlier, last]) : isAmount(evidence, measure);
  return isProof === null ? null : { way: "more", due, isProof };
}

/** Did the messages at these two positions add the same rows or calls? False: it is in doubt. */
function areAlike(evidence: GroupEvidence, rows: Known, positions: readonly [number, number]): boolean | null {
  const columns = evidence.columnsOf(rows).filter((column) => {
    const [one, other] = positions.map((position) => addedAt(evidence, column, position));
    return one !== other;
  });
  if (rows.source === "call") {
    const hasSameText = evidence.columnsOf(rows).length > 0 && columns.length === 0;
    return rows.has("money") || hasSameText ? true : null;
  }
  const isOtherThing = (column: Known): boolean =>
    !column.has("envelope") && (SORT.test(column.column ?? "") || evidence.isQuantity(column));
  if (columns.some(isOtherThing)) return null;
  if (rows.isCounted) return true;
  // Only the sum of an amount tells a credit with the id of its event from an inbox.
  const differsLittle = columns.length < 2 && !columns.some((one) => one.has("envelope"));
  if (evidence.isQuantity(rows)) return differsLittle && !evidence.isNamedAsLog(rows);
  return !evidence.mayBeLog(rows) && columns.every(({ column = "" }) => ORIGIN.test(column));
}

/** What the message at this position added to a column: a number, or the texts of its new rows. */
function addedAt(evidence: GroupEvidence, column: Known, position: number): Value {
  const [before, after] = [position, position + 1].map((count) => valuesInOrder(evidence, column)[count]);
  if (typeof after === "number") return after - Number(before ?? 0);
  const added = after?.split(", ") ?? [];
  for (const text of String(before ?? "").split(", ")) if (added.includes(text)) added.splice(added.indexOf(text), 1);
  return added.join();
}

function isAmount(evidence: GroupEvidence, measure: Known): boolean | null {
  if (evidence.isBookkeeping(measure) || measure.has("envelope")) return null;
  const isLarge = evidence.stepsOf(measure).some((step) => Math.abs(step) > 1);
  return measure.isCounted || ((isLarge || evidence.isQuantity(measure)) && !evidence.mayBeLog(measure));
}

function otherEnd(evidence: GroupEvidence, measure: Known, trial: RelatedTrial): Difference | null {
  const due = evidence.clean(evidence.group.members);
  if (due === undefined || !evidence.haveSameRows(measure, due, trial)) return null;
  const [found, expected] = [trial, due].map((one) => evidence.valueOf(measure, one));
  const rows = evidence.rowsOf(measure);
  // The rows of a history show the way, and that may differ.
  if (found === expected || measure.has("envelope") || (rows !== undefined && evidence.grows(rows))) return null;
  if (measure.kind === "value" && measure.source === "call") return null;
  if (measure.kind !== "count" && evidence.isBookkeeping(measure) && !measure.isCounted) return null;
  const isQuantity = evidence.isQuantity(measure) || measure.has("money") || measure.has("hours");
  const isProof = measure.isCounted || !evidence.mayBeLog(measure) || (isQuantity && !evidence.isNamedAsLog(measure));
  const isMore = Math.abs(evidence.gainOf(measure, trial)) > Math.abs(evidence.gainOf(measure, due));
  if (measure.kind === "value" && !isQuantity)
    return otherValue(evidence, measure, trial, { way: "other", due, isProof });
  // With another order, a history may get a row for a state that the clean order passes in silence.
  if (isMore)
    return { way: "more", due, isProof: isProof && (isQuantity || isRace(trial) || !evidence.grows(measure)) };
  // A receiver may skip a stale event, and then also its history row or its mail.
  const maySkip = trial.kind === "order" || trial.kind === "late-setup" || evidence.grows(measure);
  if (!maySkip || measure.kind === "value") return { way: "other", due, isProof };
  if (trial.kind === "late-setup" || (!isQuantity && (evidence.grows(measure) || measure.source === "call")))
    return null;
  return { way: "other", due, isProof: isProof && !evidence.grows(measure) };
}

/** What the first message writes and no other changes, such as who recorded a payment, is no state. */
function otherValue(
  evidence: GroupEvidence,
  measure: Known,
  trial: RelatedTrial,
  found: Difference,
): Difference | null {
  const { members, sameFacts = [] } = evidence.group;
  const column = measure.column ?? "";
  if (STATE.test(column)) return found;
  const values = valuesInOrder(evidence, measure);
  const isSetOnce = new Set(values.filter((value) => value !== undefined)).size < 2;
  const writer = members[values.findIndex((value) => value !== undefined) - 1];
  const isMissing = evidence.valueOf(measure, trial) === undefined;
  // Another message about the same fact may have done the work, with other details.
  const hasRival = sameFacts.some((pair) => pair.includes(writer ?? "") && !pair.includes(members[0] ?? ""));
  const isOfEvent = writer !== undefined && writer !== members[0];
  if (isSetOnce) return isMissing && isOfEvent && (trial.kind === "early" || !hasRival) ? found : null;
  return ORIGIN.test(column) ? { ...found, isProof: false } : found;
}

function isRace({ kind }: RelatedTrial): boolean {
  return kind === "at-once" || kind === "repeat";
}

/** After the setup, and after each message of the clean order. */
function valuesInOrder(evidence: GroupEvidence, measure: Known): readonly Value[] {
  const { members } = evidence.group;
  return Array.from({ length: members.length + 1 }, (_, count) => {
    const trial = evidence.clean(members.slice(0, count));
    return trial && evidence.valueOf(measure, trial);
  });
}
