/** What one fault-free operation writes, and how the operations of a scenario compare with it. */
import type { Harm } from "../target/harm.ts";
import { type Attempt, requestWithoutNames, withoutIds } from "../target/operation.ts";

/** Equal for requests that should leave the same footprint. */
export function requestShape(attempt: Attempt): string {
  return withoutIds(requestWithoutNames(attempt));
}

/** One write of an operation, compared with that of a fault-free one. */
export interface ComparedWrite {
  /** For people, such as `the change to accounts.balance`. */
  readonly column: string;
  readonly expected: string;
  readonly found: string;
  readonly state: "once" | "missing" | "other";
  /** Left out if it agrees with what the client was told and with the main effect. */
  readonly harm?: "lost" | "twice";
  /** The line of the target file that says that this write is not an effect. */
  readonly permit: string;
}

/** What the change stream adds to the ground truth of a scenario. */
export interface Footprints {
  /** The history's `effects` come from the change stream, so they have no columns to compare. */
  readonly areEffects: boolean;
  /** By marker: the writes beside the main effect, of operations that were sent as the samples were. */
  readonly compared: ReadonlyMap<string, readonly ComparedWrite[]>;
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
  /** The open questions: writes that were repeated or missing, and that may not be effects. */
  readonly warnings: readonly {
    /** The table or column. */
    readonly name: string;
    /** What the run would have found if the write is an effect. */
    readonly harms: readonly Harm[];
    readonly message: string;
    readonly choices: readonly { readonly when: string; readonly line: string }[];
  }[];
}
