/**
 * The measured life cycle of one route's idempotency key: its lease, its retention, and what happens after a failure.
 */
import type { KeySituation, Seen } from "./key-checks.ts";

export interface KeyLife {
  readonly checks?: Readonly<Partial<Record<KeySituation, Seen>>>;
  /**
   * The service still knew the key after `keptMs`, and had forgotten it after `withinMs`. `isAsked` means that this is
   * early and no setting allows it, so the report asks the user.
   */
  readonly forgotten?: {
    readonly keptMs: number;
    readonly withinMs: number;
    readonly isAsked: boolean;
    /** When keys of different ages expire together, such as `at midnight`. A late key then lasts only seconds. */
    readonly together?: string;
  };
  /**
   * A declined provider call that the service repeated with a new idempotency key on a retry. Set only if the target
   * file does not say whether that is allowed.
   */
  readonly retriedDecline?: string;
  /**
   * A provider call that a background job abandoned, although the client's retry got a success. Set only if the target
   * file does not say whether that is allowed.
   */
  readonly deadJob?: string;
}

export function joinedLives(one: KeyLife = {}, other: KeyLife = {}): KeyLife {
  return { ...one, ...other, checks: { ...one.checks, ...other.checks } };
}
