/** What experiments have shown about the life of one route's key: its lease, its retention, and its end after a failure. */
import type { KeySituation, Seen } from "./key-checks.ts";

export interface KeyLife {
  readonly checks?: Readonly<Partial<Record<KeySituation, Seen>>>;
  /**
   * The service still knew the key after `keptMs`, and had forgotten it after `withinMs`. `isAsked` means that this is
   * early and no setting allows it, so the report asks the user.
   */
  readonly forgotten?: { readonly keptMs: number; readonly withinMs: number; readonly isAsked: boolean };
  /** A declined call that a retry sent again with a new idempotency key, while no setting says whether that is allowed. */
  readonly retriedDecline?: string;
  /** A call that a job gave up on although the client's retry got a success, while no setting says whether that is allowed. */
  readonly deadJob?: string;
}

export function joinedLives(one: KeyLife = {}, other: KeyLife = {}): KeyLife {
  return { ...one, ...other, checks: { ...one.checks, ...other.checks } };
}
