/**
 * Builds the requests that one customer sends for one task (a flow), such as listing the free seats and booking one.
 * Like a real client, it sends the customer's own idempotency keys, and copies values from earlier responses.
 */

import { snakeCased } from "../../../../core/snake-cased.ts";
import { replyOf, takenText, type UserValues } from "../../../../http/actions/action.ts";
import type { ClientValue, Use } from "../../../../http/actions/recorded-actions.ts";
import type { SecondCustomer } from "../../../../model/run/flows.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Responded } from "../../../../model/target/operation.ts";
import { isUuid } from "../../../../model/text/ids.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { clientCopyOf, renewableValuesOf, takeValues } from "../requests/client-copies.ts";
import { UNUSED_KEY } from "../requests/variants.ts";
import type { Recording } from "../rivals/recording.ts";
import type { Choice } from "./bookings.ts";
import type { Flow } from "./flows.ts";
import { choicesFor, chosenEntry, type Entry, givenValue, unlinkedOffer } from "./given-values.ts";

const PERSON = /^(full_|first_|last_)?name$|user|customer|guest|member|buyer|client|patient|student|mail|phone|session/;

/**
 * Lists the recorded values that the second customer replaces with new ones, such as idempotency keys or an email
 * address. It omits values that were already stored, such as a product code, because both customers share those.
 */
export function renewedValues(
  { steps }: Pick<Flow, "steps">,
  { setup, renews }: SecondCustomer,
  recording: Recording,
): readonly ClientValue[] {
  const own = [...setup.map((name) => recording.named(name)), ...steps];
  const end = (own.at(-1) as JourneyRequest).settled;
  const values = own.flatMap((request) =>
    renewableValuesOf(recording, request).flatMap(({ variable, recorded, slot, isKey, isCredential }) => {
      if (variable.kind === "constant" && isNumeric(recorded)) return [];
      if (isKey) return variable;
      if (isCredential) return renews === "nothing" ? [] : variable;
      // The request that first sends a value may only read, as when it checks whether a user name is free. So look for
      // the value in the data that is stored after the customer's last request.
      const isStoredLater = () => !holds(request.before, recorded) && holds(end, recorded) && !/^\d{4}-/.test(recorded);
      if (variable.kind === "constant" && !isStoredLater()) return [];
      const isOwn =
        variable.kind === "id" || isUuid(recorded) || (variable.kind === "name" && !steps.includes(request));
      const isPerson = recorded.includes("@") || PERSON.test(snakeCased(slot.name));
      return isOwn || renews === "texts" || (renews === "person" && isPerson) ? variable : [];
    }),
  );
  return [...new Set(values)];
}

export class FlowClient {
  readonly #recording: Recording;
  readonly #values: UserValues;
  /** Set only for the second of the two customers. The first customer sends the recorded idempotency keys. */
  readonly #second: (SecondCustomer & { readonly replaces: JourneyRequest }) | undefined;
  /** The responses that this customer has received, each with its request. The latest comes first. */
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

  /** Returns a client with which the same customer can start again. It keeps ids and tokens, but no responses. */
  anew(): FlowClient {
    return new FlowClient(this.#recording, this.#values, this.#second);
  }

  take(step: JourneyRequest, response: Responded): void {
    takeValues(this.#recording, step, response, this.#values);
    this.#heard.unshift([step, response]);
  }

  /** Whether a request so far has copied this value from an earlier response, such as the next invoice number. */
  wasGiven(value: string): boolean {
    return this.#heard.some(([step]) =>
      this.#recording.actionOf(step).uses.some((use) => this.#given(step, use) === value),
    );
  }

  choicesOf(step: JourneyRequest): readonly Choice[] {
    const earlier = this.#heard.filter(([giver]) => this.#recording.before(step).includes(giver));
    const { uses } = this.#recording.actionOf(step);
    return uses.map((use) => ({
      chosen: String(this.#textOf(step, use)),
      offered: earlier.flatMap(([giver, response]) => choicesFor(giver, use, response, uses)),
    }));
  }

  /**
   * Finds the list entries, such as a free seat, that the client picks from `response` for its later request `step`.
   * `giver` is the earlier request that got this response.
   */
  entriesFor(step: JourneyRequest, giver: JourneyRequest, response: Responded): readonly Entry[] {
    return this.#recording
      .actionOf(step)
      .uses.flatMap((use) => chosenEntry(giver, use, response, String(this.#textOf(step, use))) ?? []);
  }

  /**
   * Returns a warning if the request `step` sends a recorded number that may be out of date. That is the case if the
   * response to one of `reads` had this number in the recording, but has another number now. A real client might send
   * the new number.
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
   * Builds this customer's version of the recorded request `step`. Returns undefined if the request needs a value that
   * the earlier responses no longer offer, such as a free time slot.
   */
  copyOf(step: JourneyRequest): JourneyRequest | undefined {
    const { uses } = this.#recording.actionOf(step);
    if (uses.some((use) => use.slot.kind !== "header" && this.#given(step, use) === null)) return undefined;
    return clientCopyOf(this.#recording, step, {
      customerOf: this.#second?.customerOf,
      replaces: this.#second?.replaces,
      keyNumber: this.#second && UNUSED_KEY,
      textOf: (use) => this.#textOf(step, use),
      isGiven: (use) => this.#given(step, use) !== undefined,
    });
  }

  #textOf(step: JourneyRequest, use: Use) {
    return this.#given(step, use) ?? this.#values.get(use.variable) ?? use.recorded;
  }

  #given(step: JourneyRequest, use: Use): string | null | undefined {
    const { variable } = use;
    const { uses } = this.#recording.actionOf(step);
    const earlier = this.#recording.before(step);
    const heard = this.#heard.filter(([giver]) => earlier.includes(giver));
    if ("source" in variable) {
      const [giver, response] = heard.find(([one]) => one === earlier[variable.step]) ?? [];
      if (giver && response)
        return (
          (giver.changes.length === 0 && givenValue(giver, use, response, uses)) ||
          takenText(replyOf(response), variable)
        );
      if (this.#values.has(variable) && this.#values.get(variable) !== use.recorded) return undefined;
    }
    return heard
      .map(([giver, response]) => givenValue(giver, use, response, uses))
      .find((value) => value !== undefined);
  }
}
