/**
 * Selects the steps to collapse in the trace of a journey trial: each one that does not touch the wrong data, and
 * those that are furthest from the harm. The HTML report can open them.
 */
import { baseNameOf } from "../../model/run/writes.ts";
import { RESPONSE } from "../../model/run/wrong-place.ts";
import type { Case } from "./case.ts";
import { type Deed, type Entry, isAt, isChange, isLock, isStatement, type Subject } from "./timeline.ts";

/** Beyond this many rows, a step is shown only if it has a remark, or is a request, a response, or a fault. */
const STEPS_MAX = 10;
/** The maximum number of identical steps to show from a loop or a poll. */
const EQUAL_STEPS_MAX = 2;

export function foldedAroundHarm(
  entries: readonly Entry[],
  subjects: ReadonlySet<Subject>,
  found: Case,
): ReadonlySet<Entry> {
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
  for (const { entry, deed, weight } of ranked
    .filter((one) => one.weight < Infinity)
    .sort((one, other) => one.weight - other.weight || one.distance - other.distance)) {
    if (weight > 0 && entries.length - folded.size >= STEPS_MAX) break;
    folded.delete(entry);
    // Show each write together with the end of its transaction.
    for (const end of isChange(deed) ? deeds : []) if (end.deed.step === deed.end) folded.delete(end.entry);
  }
  // Collapse time jumps after the last shown step, because they did not contribute to the harm.
  const last = deeds.findLast(({ entry }) => !folded.has(entry))?.index ?? Infinity;
  for (const entry of entries.slice(last)) if (entry.type === "ageing") folded.add(entry);
  return folded;
}

/**
 * Ranks a step: lower is more informative, and `Infinity` means always collapse. `texts` holds the texts of the steps
 * that have a remark.
 */
function weightOf(deed: Deed, texts: ReadonlySet<string>, { violation, requests, isOfKey }: Case): number {
  const places = violation.route?.places ?? [];
  const tables = places.map(baseNameOf);
  const traits = [
    (isStatement(deed) && deed.step.hasFailed === true) || texts.has(nameOf(deed)),
    isChange(deed) && isAt(deed, places.slice(0, 1)),
    isLock(deed) || (isChange(deed) && isAt(deed, places)),
    // The record of a key cannot explain a race between different keys.
    isOfKey(deed) && new Set(requests.map(({ attempt }) => attempt.key)).size < Math.max(2, requests.length),
    // If only a response is wrong, any effect may explain it.
    isChange(deed) && places.includes(RESPONSE),
    isStatement(deed) && deed.step.reads.some((table) => tables.includes(table)),
  ];
  return traits.includes(true) ? traits.indexOf(true) + 1 : Infinity;
}

function nameOf({ step }: Deed): string {
  return step.type === "statement" ? step.text : step.type === "call" ? step.route : step.type;
}
