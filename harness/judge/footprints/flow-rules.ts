/**
 * Compares one measure of one trial with the clean trials of a flow: an operation, and the messages that Stripe sends
 * after it. The clean trials are the beginnings of the clean order, so they show what each message adds.
 */
import type { RelatedTrial } from "../../model/run/related.ts";
import type { Evidence, Known, Value } from "./related-evidence.ts";
import { isHashed } from "./related-evidence.ts";
import { type Difference, followsEvents, hasStaleEvents, isComparable, type Rule } from "./related-rules.ts";

export const flowDifference: Rule = (evidence, measure, trial) =>
  (trial.kind === "clean" ? addedAgain : otherEnd)(evidence, measure, trial);

/** Even in the clean order, its last message adds what an earlier one about the same fact has added. */
const addedAgain: Rule = (evidence, measure, trial) => {
  const { members } = evidence;
  const values = valuesInOrder(evidence, measure);
  const last = trial.sent.length - 1;
  // A hash may stand for a sum, and shows only that it changed.
  const isHash = isHashed(values[last + 1]);
  const steps = isHash ? members.map((_, at) => Number(values[at] !== values[at + 1])) : evidence.stepsOf(measure);
  const earlier = steps.findIndex((step, at) => step === steps[last] && areOneFact(evidence, at, last));
  const due = evidence.clean(members.slice(0, last));
  if (!steps[last] || earlier < 0 || due === undefined || !evidence.haveSameRows(measure, due, trial)) return null;
  // The steps are those of the standard, and an equal trial may lack the write.
  if (evidence.valueOf(measure, trial) === evidence.valueOf(measure, due)) return null;
  if (measure.kind === "count") return rowsAgain(evidence, measure, [earlier, last], due);
  if (measure.has("envelope") || (countsEvents(evidence, measure) && !measure.isCountedColumn)) return null;
  if (isHash) return measure.source === "table" ? { due, needs: "answer" } : null;
  return { due, needs: steps.some((step) => Math.abs(step) > 1) ? "plain-name" : "quantity-name" };
};

/** The messages at these two positions added as many rows or calls. Do they record the same thing? */
function rowsAgain(
  evidence: Evidence,
  rows: Known,
  at: readonly [number, number],
  due: RelatedTrial,
): Difference | null {
  const all = evidence.columnsOf(rows);
  const columns = all.filter((one) => addedAt(evidence, one, at[0]) !== addedAt(evidence, one, at[1]));
  if (rows.source === "call")
    return rows.has("money") || (all.length > 0 && columns.length === 0) ? { due, needs: "plain-name" } : null;
  const own = columns.filter((one) => !one.has("envelope"));
  const isTelling = (one: Known): boolean => one.isCountedColumn || typeof addedAt(evidence, one, at[1]) === "number";
  if (own.some(isTelling) || (own.length > 0 && countsEvents(evidence, rows))) return null;
  if (own.length < columns.length) return { due, needs: "answer", columns: own };
  // Only an amount tells a credit with the id of its event from an inbox.
  return { due, needs: evidence.mayBeLog(rows) ? "quantity-name" : "plain-name", columns };
}

/** It grows with messages about several facts, or with each of several messages, as a version or a history does. */
function countsEvents(evidence: Evidence, measure: Known): boolean {
  const writers = evidence.stepsOf(measure).flatMap((step, at) => (step === 0 ? [] : at));
  const isOfSeveralFacts = writers.some((one) => writers.some((at) => one < at && !areOneFact(evidence, one, at)));
  return (
    evidence.grows(measure) && (isOfSeveralFacts || (writers.length > 2 && writers.length === evidence.members.length))
  );
}

function areOneFact({ members, sameFacts = [] }: Evidence, earlier: number, later: number): boolean {
  return sameFacts.some(([one, other]) => one === members[earlier] && other === members[later]);
}

/** What the message at this position added to a column: a number, or the texts of its new rows. */
function addedAt(evidence: Evidence, column: Known, position: number): Value {
  const [before, after] = valuesInOrder(evidence, column).slice(position);
  if (typeof after === "number") return after - Number(before ?? 0);
  const added = after?.split(", ") ?? [];
  for (const text of String(before ?? "").split(", ")) if (added.includes(text)) added.splice(added.indexOf(text), 1);
  return added.join();
}

const otherEnd: Rule = (evidence, measure, trial) => {
  const due = evidence.clean(evidence.members);
  if (due === undefined || measure.has("envelope") || !isComparable(evidence, measure, trial, due)) return null;
  const [isMore, grows] = [evidence.isLarger(measure, trial, due), evidence.grows(measure)];
  const isRace = trial.kind === "at-once" || trial.kind === "repeat";
  if (measure.kind === "value" && !grows) {
    const isSum = measure.has("hours") || evidence.hasAmount(measure);
    return isSum ? { due, needs: "plain-name" } : otherValue(evidence, measure, trial, due);
  }
  if (isMore && (isRace || !grows || measure.has("money"))) return { due, needs: "plain-name" };
  // With another order, a history may get a row for a state that the clean order passes in silence.
  if (isMore) return measure.source === "call" || isVersion(evidence, measure) ? null : { due, needs: "quantity-name" };
  return mayLack(evidence, measure, trial) ? null : { due, needs: grows ? "answer" : "plain-name" };
};

/** May the receiver have skipped a stale event that writes this? */
export function mayLack(evidence: Evidence, measure: Known, trial: RelatedTrial): boolean {
  if (trial.kind === "late-setup") return true;
  if (!hasStaleEvents(evidence, trial) || !followsEvents(evidence, measure) || evidence.hasAmount(measure))
    return false;
  return trial.kind === "order" || evidence.grows(measure);
}

function isVersion(evidence: Evidence, measure: Known): boolean {
  return measure.kind !== "count" && !measure.isCountedColumn && countsEvents(evidence, measure);
}

/** What one message writes and no other changes may be a state, or only say who did the work. */
function otherValue(evidence: Evidence, measure: Known, trial: RelatedTrial, due: RelatedTrial): Difference {
  const { members, sameFacts = [] } = evidence;
  const values = valuesInOrder(evidence, measure);
  const isSetOnce = new Set(values.filter((value) => value !== undefined)).size < 2;
  const writer = members[values.findIndex((value) => value !== undefined) - 1];
  // Another message about the same fact may have done the work, with other details.
  const hasRival = sameFacts.some((pair) => pair.includes(writer ?? "") && !pair.includes(members[0] ?? ""));
  const isDue = writer !== undefined && writer !== members[0] && (trial.kind === "early" || !hasRival);
  const isMissing = isDue && evidence.valueOf(measure, trial) === undefined;
  return { due, needs: isSetOnce && !isMissing ? "state-name" : "plain-name" };
}

/** After the setup, and after each message of the clean order. */
function valuesInOrder(evidence: Evidence, measure: Known): readonly Value[] {
  const { members } = evidence;
  return Array.from({ length: members.length + 1 }, (_, count) => {
    const trial = evidence.clean(members.slice(0, count));
    return trial && evidence.valueOf(measure, trial);
  });
}
