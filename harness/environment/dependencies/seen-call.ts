/** One call to a dependency, with all that can tie it to an operation. It stays in memory. */
import type { CallPosition, OutboundResult, Route, TiedBy } from "../../model/run/outbound.ts";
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
  /** As in `OutboundCall`. */
  readonly likeness?: string | undefined;
  readonly undeclaredKey?: string | undefined;
  /** As in `TracedCall`. */
  readonly hasIgnoredKey?: true;
  /** The marker that it states, as `Handler.marker`. */
  readonly marker?: string | undefined;
  isGuarded: boolean;
  readonly replica: number | null;
  /** The process that made it, if that is no replica and has addresses of its own. */
  readonly worker?: string | undefined;
  readonly names: readonly string[];
  /** Journeys only: aborted when the service no longer waits for the response. */
  readonly left?: AbortSignal;
  /** Journeys only: the path without its ids. It tells calls apart that share a route such as `POST /*`. */
  readonly path?: string;
  /** The field with the id of the event that the call delivers, if the target file does not say how the receiver treats a repeat. */
  readonly eventIdField?: string | undefined;
}

export interface SeenCall extends Arrival {
  /** By the clock of `performance.now`. */
  readonly at: number;
  readonly flights: readonly Flight[];
  readonly lingering: readonly Owner[];
  /** An interrupted handler may have made it. */
  readonly followsInterruption: boolean;
  /** The marker of the only operation that began since all work had ended. */
  alone?: string | undefined;
  /** Only if no request waited for it: the time since its operation's response, or since the last such call. */
  delayMs?: number;
  /** Its place among the calls of the guessed operation to this route, from 1. */
  nth?: number;
  cut?: CallPosition;
  /** As in `OutboundCall`. */
  throttled?: number;
  isUnstored?: true;
  result: OutboundResult;
  /** These are as in `OutboundCall`. `names` has the new ids in its response. */
  made: Partial<Record<"id" | "amount" | "undoes" | "parameter" | "names", string | undefined>>;
  /** The best guess at its arrival, by which faults are placed. */
  guess: Tie | null;
  /** A fault was injected at this call for the guessed operation. */
  isFired: boolean;
  /** A request that was in flight at its arrival was still in flight at its end. */
  isAwaited: boolean;
}
