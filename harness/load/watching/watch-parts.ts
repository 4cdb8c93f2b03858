/** What the watches of tables and of calls share. */
import type { Shard } from "../../model/run/shard.ts";
import type { Span } from "../../model/run/writes.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Conservation } from "./conservation.ts";
import type { SentOperations } from "./sent-operations.ts";

export interface WatchParts {
  readonly runId: string;
  readonly shard: Shard;
  /** The operations that have a `setup`. */
  readonly withSetup: readonly string[];
  readonly sent: SentOperations;
  readonly conservation: Conservation;
  /** The windows that got a change or a call since their last reading. */
  readonly changed: Set<number>;
  /** The service did the work of an operation at this time. `place`: as in `Share.id`, for work without a tie. */
  noteWork(place: "tied" | (string & {}), at: Micros): void;
  /** Turns two times of `Date.now()` into times of the load. */
  spanOf(fromMs: number, untilMs: number): Span;
  /** Removes secrets. */
  clean(text: string): string;
}
