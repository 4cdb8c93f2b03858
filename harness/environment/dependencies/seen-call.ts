/** One call to a dependency, with all that can tie it to an operation. It stays in memory. */
import type { OutboundResult, Route, TiedBy } from "../../model/run/outbound.ts";
import type { Flight, Owner } from "./owners.ts";

export interface Tie {
  readonly owner: Owner;
  readonly by: TiedBy;
  /** False: another operation has the same marker, and may have made the call. */
  readonly isExact: boolean;
}

export interface Arrival extends Route {
  /** Null: it is a read, or safe to repeat. */
  readonly noun: string | null;
  readonly key: string | null;
  /** Equal for calls that differ only in their provider key. */
  readonly digest: string;
  /** The marker that it states, as `Handler.marker`. */
  readonly marker?: string | undefined;
  isGuarded: boolean;
  readonly replica: number | null;
  readonly names: readonly string[];
}

export interface SeenCall extends Arrival {
  /** By the clock of `performance.now`. */
  readonly at: number;
  readonly flights: readonly Flight[];
  readonly lingering: readonly Owner[];
  /** An interrupted handler may have made it. */
  readonly followsInterruption: boolean;
  result: OutboundResult;
  /** These are as in `OutboundCall`. */
  made: Partial<Record<"id" | "amount" | "undoes" | "parameter", string | undefined>>;
  /** The best guess at its arrival, by which faults are placed. */
  guess: Tie | null;
  /** A fault was injected at this call for the guessed operation. */
  isFired: boolean;
  /** A request that was in flight at its arrival was still in flight at its end. */
  isAwaited: boolean;
}
