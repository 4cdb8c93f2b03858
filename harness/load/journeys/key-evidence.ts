/** Collects what the responses of a journey's users say about their keys. Memory does not grow with the load. */

import QuickLRU from "quick-lru";
import { readResponse } from "../../journeys/play/responses/readings.ts";
import { type Outcome, type Responded, withoutIds } from "../../model/target/operation.ts";
import type { JourneyStep } from "./journey.ts";
import type { Answer, User } from "./user.ts";

/** The most recent responses to compare a new one with. */
const RESPONSES_MAX = 2_000;
/** Only this many characters of a response are compared. Equal ids must confirm a match. */
const COMPARED_CHARACTERS = 2_000;
const REFUSALS_MAX = 100;

/**
 * - `twice`: two responses to one key named different objects.
 * - `retried`: a key succeeded after a request that may have taken effect.
 * - `repeated`: a key succeeded twice.
 * - `foreign`: a user got the response of another user.
 * - `replayed`: a changed payload got the success of the first payload.
 * - `locked`: a key had no final response after the load.
 */
export type Sign = "twice" | "retried" | "repeated" | "foreign" | "replayed" | "locked";

/** All sightings of one sign at one step, with the first as the example. */
export interface Sighting {
  readonly sign: Sign;
  readonly step: JourneyStep;
  readonly key: string;
  readonly outcome: Outcome;
  /** The field that was changed. */
  readonly field?: string | undefined;
  count: number;
}

export class KeyEvidence {
  readonly sightings: Sighting[] = [];
  readonly #owners = new QuickLRU<string, { key: string; outcome: Responded }>({ maxSize: RESPONSES_MAX });
  readonly #refusals = new QuickLRU<string, true>({ maxSize: REFUSALS_MAX });

  note(sign: Sign, step: JourneyStep, user: User, outcome: Outcome, field?: string): void {
    const known = this.sightings.find((one) => one.sign === sign && one.step === step && one.field === field);
    if (known) known.count += 1;
    else this.sightings.push({ sign, step, key: user.keyOf(step), outcome, field, count: 1 });
  }

  /** `first` is the earlier success of this user's request, if there is one. `field` was changed since then. */
  noteSuccess(step: JourneyStep, user: User, { outcome }: Answer, first?: Answer, field?: string): void {
    if (first && step.hasKey) this.note("repeated", step, user, outcome);
    if (!step.hasOwnIds || !step.hasKey || outcome.kind !== "responded") return;
    if (first && !haveSameIds(step, outcome, first.outcome)) this.note("twice", step, user, outcome, field);
    const [text, key] = [`${step.route} ${outcome.body.text.slice(0, COMPARED_CHARACTERS)}`, user.keyOf(step)];
    const owner = this.#owners.get(text);
    if (owner === undefined) this.#owners.set(text, { key, outcome });
    else if (owner.key !== key && idsOf(step, outcome) !== "" && haveSameIds(step, outcome, owner.outcome))
      this.note("foreign", step, user, outcome);
  }

  /** Remembers how the service refuses a new key, as in "sold out". That response says nothing about a lock. */
  noteFirstRefusal(step: JourneyStep, outcome: Outcome): void {
    this.#refusals.set(kindOf(step, outcome), true);
  }

  isFirstRefusal(step: JourneyStep, outcome: Outcome): boolean {
    return this.#refusals.has(kindOf(step, outcome));
  }
}

/** The ids in a success, as one text. Empty if it has none. */
export function idsOf(step: JourneyStep, outcome: Outcome): string {
  return Object.entries(idFieldsOf(step, outcome)).sort().join();
}

/** Compares only the ids that both have, because a replay may show the object's current state. */
export function haveSameIds(step: JourneyStep, one: Outcome, other: Outcome): boolean {
  const others = idFieldsOf(step, other);
  return Object.entries(idFieldsOf(step, one)).every(([name, id]) => (others[name] ?? id) === id);
}

function idFieldsOf({ route: name, response }: JourneyStep, outcome: Outcome): Readonly<Record<string, string>> {
  return readResponse({ name, response }, outcome, false).ids ?? {};
}

function kindOf({ route }: JourneyStep, outcome: Outcome): string {
  return outcome.kind === "responded" ? `${route} ${outcome.status} ${withoutIds(outcome.body.text)}` : route;
}
