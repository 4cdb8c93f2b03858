/** What one fault-free operation writes, and how the operations of a scenario compare with it. */
import type { Harm } from "../target/harm.ts";
import { type Attempt, requestWithoutNames, withoutIds } from "../target/operation.ts";
import type { Tally } from "./tally.ts";

/** Equal for requests that should leave the same footprint. */
export function requestShape(attempt: Attempt): string {
  return withoutIds(requestWithoutNames(attempt));
}

/** What the watched tables add to the ground truth of a scenario. */
export interface Footprints {
  /** By marker. */
  readonly tallies: ReadonlyMap<string, readonly Tally[]>;
  /** By marker: how often each operation made its main write. Null: a query decides, or some operation has none. */
  readonly executions: ReadonlyMap<string, number> | null;
  /** Every main write names its operation, so that `executions` needs no window. */
  readonly isNamed: boolean;
}

/** A write that was repeated or missing, and that may not be an effect. */
export interface Question {
  /** The table or column. */
  readonly name: string;
  /** What the run would have found if the write is an effect. */
  readonly harms: readonly Harm[];
  readonly message: string;
  readonly choices: readonly { readonly when: string; readonly line: string }[];
}

/** What a whole run learned about tables. */
export interface WatchedTables {
  readonly tables: readonly string[];
  readonly omitted: readonly string[];
  readonly footprints: readonly {
    readonly operation: string;
    readonly name: string;
    readonly role: string;
    readonly seen: string;
  }[];
  readonly warnings: readonly Question[];
  /** Where an effect may have gone unseen, in sentences. They are part of `omitted`. */
  readonly blindSpots: readonly string[];
}
