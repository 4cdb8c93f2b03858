/** What `init` proposes for a target file. */
import type { KeyPlace } from "../key-place.ts";
import type { Observation } from "../promises/observation.ts";
import type { Sample, Written } from "../sample.ts";

/** A key of the target file with its comment. */
export interface Line<Value = unknown> {
  readonly value: Value;
  readonly seen: string;
  /** It is written as a comment, for the user to complete. */
  readonly isOff?: boolean;
}

export interface ProposedOperation {
  readonly name: string;
  /** Such as `POST /orders`. */
  readonly line: string;
  readonly sample: Sample;
  /** The keys beside `request`. */
  readonly lines: Readonly<Record<string, Line>> & { readonly outcome: Line<Written> };
}

export interface Proposal {
  readonly key: Line<KeyPlace>;
  readonly operations: readonly ProposedOperation[];
  readonly contract: readonly Observation[];
  readonly effects: Line;
  readonly records: Line;
  /** What the user has to know, such as an operation that was left out. */
  readonly notes: readonly string[];
}

/** The parts of a target file that the user gave. */
export interface Given {
  readonly name: string;
  /** `start` or `urls`. */
  readonly place: Written;
  readonly caller: Written;
}
