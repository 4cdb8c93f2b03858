/** The in-memory record of one call to a mock, with the evidence that can attribute it to an operation. */
import type { CallPosition, OutboundResult, Route, TiedBy } from "../../model/run/outbound.ts";
import type { Flight, Owner } from "./owners.ts";

export interface Tie {
  readonly owner: Owner;
  readonly by: TiedBy;
  /** False if another operation has the same marker and may have made the call. */
  readonly isExact: boolean;
}

export interface Arrival extends Route {
  /** What the call creates, such as "charge". Null for a read or a call that is safe to repeat. */
  readonly noun: string | null;
  readonly key: string | null;
  /** A hash of the call without its idempotency key. */
  readonly digest: string;
  /** A hash of the call's text without words that vary between retries. See `OutboundCall`. */
  readonly likeness?: string | undefined;
  readonly undeclaredKey?: string | undefined;
  /** Set if the call has an idempotency key that the provider ignores. See `TracedCall`. */
  readonly hasIgnoredKey?: true;
  /** The marker in the call, as in `Handler.marker`. */
  readonly marker?: string | undefined;
  isGuarded: boolean;
  readonly replica: number | null;
  /** The calling process, if it is not a replica and has its own mock addresses. */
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
  /** The `performance.now()` time at which the call arrived. */
  readonly at: number;
  readonly flights: readonly Flight[];
  readonly lingering: readonly Owner[];
  /** A handler whose request was interrupted may have made the call. */
  readonly followsInterruption: boolean;
  /** The id of the only operation that was sent since the service was last idle, if there is exactly one. */
  alone?: string | undefined;
  /**
   * Set if no request waited for the call: the time since its operation's response, or since the previous late call.
   */
  delayMs?: number;
  /** The call's number, from 1, among the guessed operation's calls to this route. */
  nth?: number;
  cut?: CallPosition;
  /** The status with which the mock throttled the call. See `OutboundCall`. */
  throttled?: number;
  isUnstored?: true;
  isDroppedOnGuess?: true;
  result: OutboundResult;
  /** The details of the call's result, as documented in `OutboundCall`. `names` holds the new ids in the response. */
  made: Partial<Record<"id" | "amount" | "undoes" | "parameter" | "names", string | undefined>>;
  /** The operation that was guessed when the call arrived. Faults are placed by this guess. */
  guess: Tie | null;
  /** True if this call hit a fault that was meant for the operation in `guess`. */
  isFired: boolean;
  /** A request was in flight for the whole duration of the call. */
  isAwaited: boolean;
}
