/** Finds the flows that end with a request. Each begins with an earlier request that reads what the last one writes. */

import { isAboutAccount } from "../../../../actions/request/routes.ts";
import { grouped } from "../../../../core/grouped.ts";
import { isNamedAsBookkeeping } from "../../../../model/run/usual-names.ts";
import { writtenRows } from "../../../record/journey-actions.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type ConflictFacts, mayDependOn } from "../rivals/conflicts.ts";
import { prerequisitesOf } from "../rivals/prerequisites.ts";
import type { Recording } from "../rivals/recording.ts";
import { givesValueTo } from "./given-values.ts";

export interface Flow {
  readonly early: JourneyRequest;
  readonly last: JourneyRequest;
  /** The flow's requests, from `early` to `last`. */
  readonly steps: readonly JourneyRequest[];
  /** The requests before `early` that the steps need. */
  readonly needs: readonly JourneyRequest[];
  /** The tables that `early` reads and `last` writes. */
  readonly places: readonly string[];
}

/** Lists the flows that end with the request `last`, shortest first. */
export function flowsTo(last: JourneyRequest, facts: ConflictFacts): readonly Flow[] {
  const { recording } = facts;
  const earlier = recording.before(last).filter(({ answer }) => answer !== "untested");
  const chain = [...needsOf(recording, last), last];
  const signIns = chain.flatMap((one) => recording.signInOf(one));
  const isOfFlow = (one: JourneyRequest): boolean => {
    if (signIns.includes(one) && isAboutAccount(one.request)) return false;
    return chain.includes(one) ? !funds(one, last, recording) : isLookBefore(one, chain, facts);
  };
  const members = earlier.filter((one) => chain.includes(one) || isOfFlow(one));
  const early = members.filter((one) => isOfFlow(one) && contested(one, last, facts).length > 0);
  return [...grouped(early.toReversed(), ({ route }) => route).values()].map(([first]) =>
    flowOf([...members.slice(members.indexOf(first)), last], facts),
  );
}

export function flowOf(steps: readonly JourneyRequest[], facts: ConflictFacts): Flow {
  const [early, last] = [steps[0], steps.at(-1)] as [JourneyRequest, JourneyRequest];
  const needed = [...needsOf(facts.recording, last), ...facts.recording.withSources(steps)];
  const needs = facts.recording.before(early).filter((one) => needed.includes(one));
  return { early, last, steps, needs, places: contested(early, last, facts) };
}

/** Lists the test's later requests on the flow's objects, up to the last one that could check those objects again. */
export function stepsAfter({ steps, last, places }: Flow, recording: Recording): readonly JourneyRequest[] {
  const later: JourneyRequest[] = [];
  for (const one of recording.sequenceOf(last).slice(recording.before(last).length + 1)) {
    const named = recording.actionOf(one).uses.filter(({ slot }) => slot.kind !== "header");
    const goesOn = recording.sourcesOf(one, named).some((source) => [...steps, ...later].includes(source));
    if (goesOn && one.changes.length > 0 && one.response.status < 400 && one.answer !== "untested") later.push(one);
  }
  return later.slice(0, later.findLastIndex((one) => places.some((place) => mayDependOn(one, place))) + 1);
}

function needsOf(recording: Recording, request: JourneyRequest): readonly JourneyRequest[] {
  return prerequisitesOf(recording, { request, row: undefined }, "rows", { kept: [], variables: new Set() });
}

function contested(early: JourneyRequest, last: JourneyRequest, { isEffect }: ConflictFacts): readonly string[] {
  const written = last.changes.flatMap(({ kind, place }) => (kind !== "call" && isEffect(place) ? place : []));
  return [...new Set(written)].filter((place) => mayDependOn(early, place));
}

/** Whether `last` changes a row that `one` has created. */
function givesRowTo(one: JourneyRequest, last: JourneyRequest): boolean {
  const isGiven = ({ place, id }: { place: string; id: string }): boolean =>
    writtenRows(one).some((row) => !row.before && row.place === place && row.id === id);
  return writtenRows(last).some(isGiven);
}

/**
 * Whether `one` only supplies a number that `last` uses, like a deposit before a payment. Such requests form no flow.
 */
function funds(one: JourneyRequest, last: JourneyRequest, recording: Recording): boolean {
  if (recording.withSources([last]).includes(one) || givesRowTo(one, last)) return false;
  const stepsOf = ({ changes }: JourneyRequest) =>
    changes.flatMap(({ place, was = {}, cells }) =>
      Object.keys(was).flatMap((column) => {
        const step = was[column] !== null && Number(cells[column]) - Number(was[column]);
        return step ? { site: `${place}.${column}`, step } : [];
      }),
    );
  // Ignore a number that both requests raise by 1, because it may only be the row's version.
  return stepsOf(one).some(
    ({ site, step }) =>
      !/version|revision/i.test(site) &&
      stepsOf(last).some((other) => other.site === site && (step !== 1 || other.step !== 1)),
  );
}

/** Whether a read prepares a step of the same customer: it comes right before that step, or shares a value with it. */
function isLookBefore(look: JourneyRequest, chain: readonly JourneyRequest[], facts: ConflictFacts): boolean {
  const { recording, isEffect } = facts;
  const hasEffect = ({ changes }: JourneyRequest): boolean =>
    changes.some(({ place }) => isEffect(place) && !isNamedAsBookkeeping(place));
  // Accept a 404, because a check whether a name is free may return it.
  if (hasEffect(look) || (look.response.status >= 400 && look.response.status !== 404)) return false;
  const later = recording.sequenceOf(look).slice(recording.before(look).length + 1);
  const isAnonymous = recording.credentialsOf(look).length === 0;
  const valuesOf = (one: JourneyRequest) =>
    recording.actionOf(one).uses.flatMap(({ slot, recorded }) => (slot.kind === "header" ? [] : recorded));
  const isRepeat = recording.before(look).some((one) => one.route === look.route && hasEffect(one));
  return chain
    .filter((step) => !isRepeat && later.includes(step) && (isAnonymous || recording.haveOneCustomer(look, step)))
    .some(
      (step) =>
        step === later.find(hasEffect) ||
        valuesOf(look).some((value) => valuesOf(step).includes(value)) ||
        recording.actionOf(step).uses.some((use) => givesValueTo(look, use)),
    );
}
