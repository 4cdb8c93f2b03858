/** What experiments have shown about the life of one route's key: its lease, its retention, and its end after a failure. */
import type { KeySituation, Seen } from "./key-checks.ts";

export interface KeyLife {
  readonly checks?: Readonly<Partial<Record<KeySituation, Seen>>>;
  /** A repeat ran again after `withinMs`, and not yet after `keptMs`. `isAsked`: that is soon, and no setting allows it. */
  readonly forgotten?: { readonly keptMs: number; readonly withinMs: number; readonly isAsked: boolean };
  /** This call was declined, and a retry made it under a new provider key. No setting says whether it may. */
  readonly retriedDecline?: string;
  /** A job gave up on this call, and a retry got a success without it. No setting says whether it may. */
  readonly deadJob?: string;
}

export function joinedLives(one: KeyLife = {}, other: KeyLife = {}): KeyLife {
  return { ...one, ...other, checks: { ...one.checks, ...other.checks } };
}
