/**
 * Describes each step of a route that differs from the snapshot: what it did, what it does now, and the possible harm.
 * The advice on how to accept the change comes last.
 */

import { breachOf, EFFECT } from "../../../../model/run/effect-bound.ts";
import type { Question } from "../../../../model/run/footprint.ts";
import { stateName } from "../../../../model/run/object-states.ts";
import { isListed, lineFor } from "../../../../model/run/writes.ts";
import type { BoundPlan } from "../../experiments/bounds/bound-plan.ts";
import { hasAnyMove } from "../../experiments/bounds/step-effects.ts";
import type { Explored } from "../../experiments/states/explore.ts";
import type { Explorer, Transition } from "../../experiments/states/explorer.ts";
import { joinWalk } from "../../experiments/states/join-walk.ts";
import type { ChangedStep, LostGuard } from "../../experiments/states/saved-guards.ts";
import { howToReplace, savedResourcesOf } from "../../experiments/states/saved-lines.ts";
import { ask } from "../../experiments/unpromised.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export interface Suspect extends Pick<BoundPlan, "bound" | "byDefault" | "answers"> {
  readonly explorer: Explorer;
  readonly transition: Transition;
  /** If set, a confirmed problem leads to this question, instead of the usual question about the route's settings. */
  readonly question?: Question;
}

const DID = {
  refused: "was refused",
  ignored: "changed nothing",
  runs: "moved no amount",
  books: "moved an amount or called a provider",
};

export function lostGuards(route: JourneyRoute, { explorer, check, own }: Explored): readonly Suspect[] {
  const { run } = route;
  // `wasSafe` means that a plain repeat was safe in the snapshot, but now executes a second time.
  // The route already fails for that regression, so report nothing more here.
  if (run.facts.wasSafe) return [];
  const lost = own.flatMap((transition) => check.lost.filter((one) => one.transition === transition));
  const lines = lost.map(({ line }) => line);
  return lost.map((guard): Suspect => {
    const { transition, work, isAsked } = guard;
    const { rules } = run.record();
    const counted = work?.find(({ place }) => isListed(rules.count, { table: place }));
    const added = counted ?? work?.[0];
    const { action } = transition.step;
    const mayBeData = explorer.resources.get(action)?.sure.length && savedResourcesOf(explorer, action).length === 0;
    const advice = `${harmOf(guard)}. If you intend that${mayBeData ? ", or the test only has more stock or funds" : ""}, ${howToReplace(route, lines)}`;
    const changes = added ? [added] : transition.changes;
    const isBooking = !added && transition.moves.length > 0;
    const effects = isBooking
      ? transition.moves.map(({ pattern }) => pattern)
      : changes.map(({ place }) => ({ place }));
    const words = `${pastOf(guard)}, and now ${presentOf(guard, added?.kind)}`;
    const bound = { kind: "savedState", effects, most: 0, words, advice } as const;
    if (!isAsked || counted) return { explorer, transition, bound, byDefault: "failure" };
    const question: Question = {
      name: `${run.facts.route} with a step that does more than in the snapshot`,
      changedRoute: run.facts.route,
      harms: ["twice"],
      message: `${run.facts.route}: ${breachOf(bound, changes)}. ${advice}`,
      choices: added ? [{ when: "if that is a bug, to fail the run", line: lineFor("count", rules, added.place) }] : [],
    };
    return { explorer, transition, bound, question, byDefault: "question" };
  });
}

/** Asks about the first step that booked in the snapshot but no longer does, even after a long wait. Returns it. */
export async function askAboutLostBooking(
  route: JourneyRoute,
  all: readonly Explored[],
): Promise<Transition | undefined> {
  const { facts } = route.run;
  for (const { explorer, check, own } of all) {
    const unbooked = own.flatMap((transition) => check.unbooked.filter((one) => one.transition === transition));
    const lines = unbooked.map(({ line }) => line);
    for (const step of unbooked) {
      const { transition } = step;
      const { members, start } = joinWalk(route, explorer, transition.from, [transition]);
      // A slow job may make the booking after the search has moved on.
      const { changes, responses } = (await route.baselines.of(members, start, { isPatient: true })).trial.end;
      const hasBooked = hasAnyMove(route, transition.step.action.request, { ...transition.sent, changes });
      if (responses[0]?.reading !== "success" || hasBooked) continue;
      ask(route, "retry", {
        name: `${facts.route} with a lost booking`,
        changedRoute: facts.route,
        harms: ["lost"],
        message: `${facts.route}: ${pastOf(step)}, and now succeeds without doing so. The client is told that work is done which may be missing. If you intend that, ${howToReplace(route, lines)}`,
        choices: [],
      });
      return transition;
    }
  }
  return undefined;
}

function pastOf({ line: { after }, transition, was }: ChangedStep): string {
  return `${after.length > 0 ? stateName(after) : "as the first step"}, \`${transition.step.name}\` ${DID[was]}`;
}

/** `addedKind` is set if the step moves no amount, but adds a row or sends a message. */
function presentOf({ transition, opening }: LostGuard, addedKind: string | undefined): string {
  const [move] = transition.moves;
  const again = opening ? ` again, because \`${opening.step.name}\` takes effect` : "";
  if (move?.isCall || addedKind === "call") return `calls ${EFFECT}${again}`;
  if (addedKind) return `adds a row to ${EFFECT}`;
  if (move === undefined) return `changes ${EFFECT}`;
  const amount = move.amount === undefined ? "" : ` of ${move.amount}`;
  return `moves an amount${amount} in ${move.pattern.column === undefined ? "a row of " : ""}${EFFECT}${again}`;
}

function harmOf({ transition: { step, from }, opening }: LostGuard): string {
  const isAgain = opening !== undefined || from.path.some((one) => one.step.action === step.action);
  return isAgain
    ? "The same work may now be done twice, or beyond its limit"
    : "The step may now do work that this state must not allow";
}
