/**
 * A `Step` is a recorded request that `init` replayed successfully. A `Link` is a value that a request takes from an
 * earlier step's response.
 */

import type { Offer, Reply, Source } from "../../../http/actions/offers.ts";
import type { Sample } from "../../../http/samples/sample.ts";
import type { Recorded } from "../recorded.ts";

export interface Link {
  readonly step: Step;
  readonly source: Source;
  readonly name: string;
}

/**
 * A recorded request with its secrets replaced, and with a `${name}` placeholder for each value from an earlier
 * response.
 */
export interface Linked {
  readonly recorded: Recorded;
  readonly request: Sample;
  readonly links: readonly Link[];
}

export interface Step extends Linked {
  /** The response in the replay. */
  readonly reply: Reply;
  readonly offers: readonly Offer[];
  /** The values of the recorded response, or of the replay's response if none was recorded. */
  readonly recordedOffers: readonly Offer[];
  /** The links to this step, by their source. */
  readonly given: Map<string, Link>;
  /** The names in use, shared by all steps. */
  readonly names: Names;
}

/** Generates unique names for the values and setup steps of one file. */
export class Names {
  readonly #taken = new Set(["key", "operation", "number", "row", "job", "message", "body"]);

  unique(wanted: string): string {
    const plain = wanted.replaceAll(/\W/g, "_").replace(/^(?![a-z])/i, "value_");
    let name = plain;
    for (let number = 2; this.#taken.has(name); number += 1) name = `${plain}_${number}`;
    this.#taken.add(name);
    return name;
  }
}
