/**
 * Finds refusals that contradict the recording. If the test ships a paid order but the search cannot, then the search
 * built a wrong request. Saving that refusal in the snapshot would cause a false failure once the request works.
 */

import { hasEffect } from "../../../../model/run/object-states.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { Explorer, Transition } from "./explorer.ts";
import { isSameSubject } from "./subjects.ts";

/**
 * Lists the refusals that probably come from a request that the search built wrongly. The list starts with a request
 * that worked in the test, but was refused in the search. If that kind of request works in no state at all, the list
 * also has all its other refusals.
 */
export function falseRefusalsOf(explorer: Explorer): readonly Transition[] {
  const first = contradictedIn(explorer);
  if (first === undefined) return [];
  const same = explorer.transitions.filter(({ step }) => step.action === first.step.action);
  return same.some(({ outcome }) => hasEffect(outcome)) ? [first] : [first, ...same];
}

/** Finds the first request on this object that worked in the test, but that the service refused during the search. */
function contradictedIn({ kind, transitions, sender }: Explorer): Transition | undefined {
  const { all } = sender.route;
  const own = kind.samples.flatMap(({ object, request }) => (isSameSubject(object, kind.first.object) ? request : []));
  const skipped: JourneyRequest[] = [];
  let state = transitions.find(({ from }) => from.path.length === 0)?.from;
  for (const request of all.slice(all.findIndex((one) => own.includes(one)))) {
    if (!own.includes(request)) {
      skipped.push(request);
      continue;
    }
    const transition = state?.next.get(kind.actions.find((one) => one.request === request)?.name ?? "");
    if (transition?.outcome === "refused")
      return skipped.some((one) => mayPrepare(one, request)) ? undefined : transition;
    if (!hasEffect(transition?.outcome)) return undefined;
    state = transition?.to;
  }
  return undefined;
}

/**
 * Whether the first request may write something that the second one needs.
 * If the second one's statements are not visible, as with SQLite, every write counts.
 */
function mayPrepare({ changes }: JourneyRequest, { steps }: JourneyRequest): boolean {
  const used = steps.flatMap(({ tables }) => tables);
  return changes.some(({ place }) => used.length === 0 || used.includes("*") || used.includes(baseNameOf(place)));
}
