/** Converts a step of a journey load to a `RouteGroup`, so that the load can reuse the judge of `run`. */
import { type Weight, weightOf } from "../../journeys/judge/policy.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange, StateDifference } from "../../model/run/state-changes.ts";
import type { JourneyStep } from "./journey.ts";
import type { StepEvidence } from "./step-evidence.ts";
import type { Site } from "./sums.ts";

export type WritingStep = JourneyStep & { readonly evidence: StepEvidence };

/**
 * The group's baseline trials are the request and its repeat. The recording has no calls, so they come from
 * `step.unit`.
 */
export function groupOf(step: WritingStep, sites: ReadonlyMap<string, Site>, rules: RouteGroup["rules"]): RouteGroup {
  const { route: name, evidence, repeat, isOnce } = step;
  const calls = [...step.unit.keys()].filter((site) => sites.get(site)?.kind === "calls");
  const once = [...evidence.changes, ...calls.map((place) => ({ place, kind: "call", cells: {} }) as const)];
  const { status = step.response.status } = repeat ?? {};
  const effect = status >= 400 ? "refused" : isOnce ? "changes-nothing" : "runs-again";
  // Keeps a repeat's changes only if a second repeat changed the same table. They may otherwise come from a background
  // job of the first request.
  const places = [...(repeat?.adds.keys() ?? [])].map((site) => sites.get(site)?.place);
  const again = evidence.ofRepeat.filter(({ place }) => repeat === undefined || places.includes(place));
  return {
    name,
    kind: "journey",
    members: [name],
    facts: { ...evidence.facts, repeat: { effect, status } },
    trials: [trialOf([name], once), trialOf([name, name], [...once, ...again])],
    rules,
    measures: {},
    tables: [],
    dependencies: [],
    queries: [],
    ignoredFields: null,
    omitted: [],
    obstacles: [],
    isQuiet: true,
    hasBackgroundWork: false,
  };
}

/**
 * How the policy rates a retry that ends with this one difference. `isDisturbed` means that a fault hit the first try.
 */
export function weightOfRetry(group: RouteGroup, difference: StateDifference, isDisturbed: boolean): Weight {
  const { name } = group;
  const [clean = trialOf([name], [])] = group.trials;
  const trial: RouteTrial = {
    ...trialOf([name, name], clean.end.changes),
    kind: isDisturbed ? "fault" : "repeat",
    ...(isDisturbed && { fault: { id: "response-lost", member: name, place: name } }),
  };
  return weightOf(difference, { group, trial, clean, differences: [difference], explainsResponses: true });
}

function trialOf(sent: readonly string[], changes: readonly StateChange[]): RouteTrial {
  const responses = sent.map((member) => ({ member, reading: "success", status: 200 }) as const);
  const end = { responses, changes };
  return { reference: "", kind: "clean", sent, words: "", refused: {}, isUnfinished: false, values: {}, end };
}
