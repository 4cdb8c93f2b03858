/** The state that the table watcher and the call watcher share. */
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
  /** The windows that got a new table change or outgoing call since they were last judged. */
  readonly changed: Set<number>;
  /**
   * Records that the service worked for an operation at this time. For work that matches no operation, `place` is a
   * `Share.id`.
   */
  noteWork(place: "tied" | (string & {}), at: Micros): void;
  /** Converts two `Date.now()` times to the clock of the load. */
  spanOf(fromMs: number, untilMs: number): Span;
  /** Removes secrets. */
  clean(text: string): string;
}
