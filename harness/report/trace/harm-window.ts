/**
 * Selects the steps to collapse in the trace of a journey trial. About one screen of steps around the harm stays
 * visible. The HTML report has all steps.
 */
import type { Case } from "./case.ts";
import { type Deed, type Entry, isAt, isChange, isLock, isSql, isStatement, type Subject } from "./timeline.ts";

const STEPS_MAX = 30;
/** The maximum number of identical steps to show from a loop or a poll. */
const EQUAL_STEPS_MAX = 2;

export function foldedAroundHarm(
  entries: readonly Entry[],
  subjects: ReadonlySet<Subject>,
  found: Case,
): ReadonlySet<Entry> {
  if (entries.length <= STEPS_MAX) return new Set();
  const deeds = entries.flatMap((entry, index) => (entry.type === "deed" ? { entry, index, deed: entry.deed } : []));
  const remarked = deeds.filter(({ deed }) => subjects.has(deed.step));
  const texts = new Set(remarked.map(({ deed }) => nameOf(deed)));
  const counts = new Map<string, number>();
  const ranked = deeds.map(({ entry, index, deed }) => {
    const name = `${deed.makers[0]?.attempt.id} ${nameOf(deed)}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    const isRepeated = (counts.get(name) ?? 0) > EQUAL_STEPS_MAX;
    const weight = subjects.has(deed.step) ? 0 : isRepeated ? Infinity : weightOf(deed, texts, found);
    const distance = Math.min(entries.length, ...remarked.map((one) => Math.abs(one.index - index)));
    return { entry, deed, weight, distance };
  });
  const folded = new Set<Entry>(ranked.map(({ entry }) => entry));
  const isAlone = (entry: Entry, index: number): boolean =>
    folded.has(entry) && [entries[index - 1], entries[index + 1]].every((other) => !other || !folded.has(other));
  for (const { entry, deed, weight } of ranked
    .filter((one) => one.weight < Infinity)
    .sort((one, other) => one.weight - other.weight || one.distance - other.distance)) {
    if (weight > 0 && entries.length - folded.size + entries.filter(isAlone).length >= STEPS_MAX) break;
    folded.delete(entry);
    // Show each write together with the end of its transaction.
    for (const end of isChange(deed) ? deeds : []) if (end.deed.step === deed.end) folded.delete(end.entry);
  }
  // Do not collapse a single row, because that saves no space.
  return new Set(entries.filter((entry, index) => folded.has(entry) && !isAlone(entry, index)));
}

/**
 * Ranks a step: lower is more informative, and `Infinity` means always collapse. `texts` holds the texts of the steps
 * that have a remark.
 */
function weightOf(deed: Deed, texts: ReadonlySet<string>, { violation, isOfKey }: Case): number {
  const places = violation.route?.places ?? [];
  const traits = [
    !isStatement(deed) || deed.step.hasFailed === true || texts.has(nameOf(deed)),
    isChange(deed) && isAt(deed, places.slice(0, 1)),
    isOfKey(deed) || isLock(deed) || (isChange(deed) && isAt(deed, places)),
    isChange(deed) && isSql(deed),
  ];
  return traits.includes(true) ? traits.indexOf(true) + 1 : Infinity;
}

function nameOf({ step }: Deed): string {
  return step.type === "statement" ? step.text : step.type === "call" ? step.route : step.type;
}
