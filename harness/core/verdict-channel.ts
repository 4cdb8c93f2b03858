/**
 * The judges for services and for clients publish each verdict on this channel. Idemproof's own test suite subscribes,
 * so that it never retries a test with a wrong verdict.
 */
import { channel } from "node:diagnostics_channel";

export interface AnnouncedVerdict {
  /** The name of the target or the client. */
  readonly name: string;
  readonly isInconclusive: boolean;
  /** The ids of the violated invariants. */
  readonly violated: readonly string[];
}

export const verdicts = channel("idemproof:verdict");

export function announceVerdict(verdict: AnnouncedVerdict): void {
  verdicts.publish(verdict);
}
