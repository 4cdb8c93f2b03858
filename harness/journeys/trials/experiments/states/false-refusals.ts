/**
 * Finds the refusals that the recording contradicts. If the test ships a paid order and the search cannot, the search
 * has built a wrong request. Saved as a guard, that refusal would protect nothing, and fail once the request works.
 */

import { hasEffect } from "../../../../model/run/object-states.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isSameSubject } from "./subjects.ts";
import type { Passage, Walker } from "./walker.ts";

/** The contradicted refusal comes first. The other refusals of its action follow, if that action never works. */
export function falseRefusalsOf(walker: Walker): readonly Passage[] {
  const first = contradictedIn(walker);
  if (first === undefined) return [];
  const same = walker.passages.filter(({ step }) => step.action === first.step.action);
  return same.some(({ outcome }) => hasEffect(outcome)) ? [first] : [first, ...same];
}

/** Follows the requests of the test on the explored object, as long as the search has sent just these. */
function contradictedIn({ kind, passages, sender }: Walker): Passage | undefined {
  const { all } = sender.route;
  const own = kind.samples.flatMap(({ object, request }) => (isSameSubject(object, kind.first.object) ? request : []));
  const skipped: JourneyRequest[] = [];
  let visit = passages.find(({ from }) => from.path.length === 0)?.from;
  for (const request of all.slice(all.findIndex((one) => own.includes(one)))) {
    if (!own.includes(request)) {
      skipped.push(request);
      continue;
    }
    const passage = visit?.next.get(kind.actions.find((one) => one.request === request)?.name ?? "");
    if (passage?.outcome === "refused") return skipped.some((one) => mayPrepare(one, request)) ? undefined : passage;
    if (!hasEffect(passage?.outcome)) return undefined;
    visit = passage?.to;
  }
  return undefined;
}

/** Without statements, as with SQLite, any write may matter. */
function mayPrepare({ changes }: JourneyRequest, { steps }: JourneyRequest): boolean {
  const used = steps.flatMap(({ tables }) => tables);
  return changes.some(({ place }) => used.length === 0 || used.includes("*") || used.includes(baseNameOf(place)));
}
