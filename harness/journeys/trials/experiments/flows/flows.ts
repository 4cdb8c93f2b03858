/**
 * A flow is the sequence of requests that one customer sends for one task, such as listing the free seats and then
 * booking one. This file finds the flows that end with a given request. The first request of each flow reads a table
 * that the last request writes.
 */

import { grouped } from "../../../../core/grouped.ts";
import { isAboutAccount } from "../../../../http/actions/request/routes.ts";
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
  /** The requests that one customer sends, from `early` to `last`. */
  readonly steps: readonly JourneyRequest[];
  /** The requests before `early` on which `steps` depend, such as a sign-up. */
  readonly needs: readonly JourneyRequest[];
  /** The tables that `early` reads and `last` writes. */
  readonly places: readonly string[];
}

/**
 * Lists the sequences of requests (flows) that end with `last`, and that begin by reading a table that `last` writes.
 * An example is listing the free seats and then booking one. The shortest sequence comes first.
 */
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

/**
 * Lists the writing requests that the test sends after `last` for the same objects, such as the payment of a
 * reservation. The service may still detect a double booking in such a request. So the list ends with the last request
 * that may read one of the tables in `places`.
 */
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
 * Whether the requests `one` and `last` are linked only by a stored number that both change, as a deposit and a later
 * payment are. Then `one` only prepares the data, and is not a check on which `last` relies.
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

/**
 * Whether the request `look` only reads, and prepares a later request of the same customer in `chain`. That later
 * request must be the next one with an effect, or send a value that is also in `look` or in the response to `look`.
 */
function isLookBefore(look: JourneyRequest, chain: readonly JourneyRequest[], facts: ConflictFacts): boolean {
  const { recording, isEffect } = facts;
  const hasEffect = ({ changes }: JourneyRequest): boolean =>
    changes.some(({ place }) => isEffect(place) && !isNamedAsBookkeeping(place));
  // Accept a 404, because a request such as `GET /users/ann` may return 404 to say that the name is still free.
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
