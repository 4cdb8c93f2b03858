/** Builds the requests of one flow as its client would: with its own keys, and with values from earlier responses. */

import { replyOf, takenText, type UserValues } from "../../../../actions/action.ts";
import { UUID } from "../../../../actions/fresh-values.ts";
import type { ClientValue, Use } from "../../../../actions/recorded-actions.ts";
import type { SecondCustomer } from "../../../../model/run/flows.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { snakeCased } from "../../../../model/target/secret-names.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { clientCopyOf, takeValues } from "../rivals/client-copies.ts";
import type { Recording } from "../rivals/recording.ts";
import type { Choice } from "./bookings.ts";
import type { Flow } from "./flows.ts";
import { choicesFor, chosenEntry, type Entry, givenValue, unlinkedOffer } from "./given-values.ts";

const PERSON = /^(full_|first_|last_)?name$|user|customer|guest|member|buyer|client|patient|student|mail|phone|session/;

/**
 * Creates the second customer's new values. It keeps values that were stored before the flow, since those are shared.
 */
export function renewedValues(
  { steps }: Pick<Flow, "steps">,
  { setup, renews }: SecondCustomer,
  recording: Recording,
): readonly ClientValue[] {
  const own = [...setup.map((name) => recording.named(name)), ...steps];
  const end = (own.at(-1) as JourneyRequest).settled;
  const values = own.flatMap((request) =>
    recording.actionOf(request).uses.flatMap((use) => {
      const { variable, recorded, slot } = use;
      if (!("kind" in variable) || (variable.kind === "constant" && isNumeric(recorded))) return [];
      if (recorded === request.key) return variable;
      if (recording.credentialsOf(request).includes(use) && variable.kind !== "constant")
        return renews === "nothing" ? [] : variable;
      if (variable.firstStep !== recording.before(request).length) return [];
      // Also check later steps, because a read may send a value first, and a later step may store it.
      const isStoredLater = () => !holds(request.before, recorded) && holds(end, recorded) && !/^\d{4}-/.test(recorded);
      if (variable.kind === "constant" && !isStoredLater()) return [];
      const isOwn =
        variable.kind === "id" || UUID.test(recorded) || (variable.kind === "name" && !steps.includes(request));
      const isPerson = recorded.includes("@") || PERSON.test(snakeCased(slot.name));
      return isOwn || renews === "texts" || (renews === "person" && isPerson) ? variable : [];
    }),
  );
  return [...new Set(values)];
}

export class FlowClient {
  readonly #recording: Recording;
  readonly #values: UserValues;
  /** The second customer. It is absent for the first customer, who sends the recorded keys. */
  readonly #second: (SecondCustomer & { readonly replaces: JourneyRequest }) | undefined;
  /** The responses that this flow has received, latest first. */
  readonly #heard: (readonly [JourneyRequest, Responded])[] = [];

  constructor(
    recording: Recording,
    values: UserValues,
    second?: SecondCustomer & { readonly replaces: JourneyRequest },
  ) {
    this.#recording = recording;
    this.#values = new Map(values);
    this.#second = second;
  }

  /** Returns a client for the same customer at the start of a new flow. */
  anew(): FlowClient {
    return new FlowClient(this.#recording, this.#values, this.#second);
  }

  take(step: JourneyRequest, response: Responded): void {
    takeValues(this.#recording, step, response, this.#values);
    this.#heard.unshift([step, response]);
  }

  /** Whether this value came from a response in the flow, and was not chosen by the client. */
  wasGiven(step: JourneyRequest, value: string): boolean {
    return this.#recording.actionOf(step).uses.some((use) => this.#given(step, use) === value);
  }

  choicesOf(step: JourneyRequest): readonly Choice[] {
    const earlier = this.#heard.filter(([giver]) => this.#recording.before(step).includes(giver));
    return this.#recording.actionOf(step).uses.map((use) => ({
      chosen: String(this.#textOf(step, use)),
      offered: earlier.flatMap(([giver, response]) => choicesFor(giver, use, response)),
    }));
  }

  /** Finds the list entries in the response to `giver` that the client chooses for the later `step`. */
  entriesFor(step: JourneyRequest, giver: JourneyRequest, response: Responded): readonly Entry[] {
    return this.#recording
      .actionOf(step)
      .uses.flatMap((use) => chosenEntry(giver, use, response, String(this.#textOf(step, use))) ?? []);
  }

  /**
   * Describes a number that the step sends as recorded, although a real client may have copied it from one of `reads`.
   */
  mayHaveCopied(step: JourneyRequest, reads: readonly JourneyRequest[]): string | undefined {
    const kept = this.#recording
      .actionOf(step)
      .uses.filter((use) => !("source" in use.variable) && this.#given(step, use) === undefined);
    return this.#heard.flatMap(([giver, response]) =>
      kept.flatMap((use) => {
        const field = reads.includes(giver) && unlinkedOffer(giver, use, response);
        return field
          ? `a flow keeps its \`${use.slot.name}\`, although \`${field}\` of ${giver.route} has changed`
          : [];
      }),
    )[0];
  }

  /**
   * Builds the request for a step. Undefined if no response has offered a value that it needs, such as a free time
   * slot.
   */
  copyOf(step: JourneyRequest): JourneyRequest | undefined {
    const { uses } = this.#recording.actionOf(step);
    if (uses.some((use) => use.slot.kind !== "header" && this.#given(step, use) === null)) return undefined;
    return clientCopyOf(this.#recording, step, {
      customerOf: this.#second?.customerOf,
      replaces: this.#second?.replaces ?? step,
      isNewOperation: this.#second !== undefined,
      textOf: (use) => this.#textOf(step, use),
      isGiven: (use) => this.#given(step, use) !== undefined,
    });
  }

  #textOf(step: JourneyRequest, use: Use) {
    return this.#given(step, use) ?? this.#values.get(use.variable) ?? use.recorded;
  }

  #given(step: JourneyRequest, use: Use): string | null | undefined {
    const { variable } = use;
    const earlier = this.#recording.before(step);
    const heard = this.#heard.filter(([giver]) => earlier.includes(giver));
    if ("source" in variable) {
      const [giver, response] = heard.find(([one]) => one === earlier[variable.step]) ?? [];
      if (giver && response)
        return (
          (giver.changes.length === 0 && givenValue(giver, use, response)) || takenText(replyOf(response), variable)
        );
      if (this.#values.has(variable) && this.#values.get(variable) !== use.recorded) return undefined;
    }
    return heard.map(([giver, response]) => givenValue(giver, use, response)).find((value) => value !== undefined);
  }
}
