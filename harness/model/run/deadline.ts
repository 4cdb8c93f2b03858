/** A stored timestamp in the future. Identical runs give it either the same absolute time or the same offset from their start. */

/** All fields are in seconds. */
export interface Deadline {
  /** The deadline as a Unix time. */
  readonly at: number;
  /** The deadline's offset from the start of the trial. */
  readonly ahead: number;
  /** The tolerance for comparisons, which covers the duration of the trial. */
  readonly slack: number;
}

/** Smaller differences between deadlines are ignored, because services round their times to minutes. */
export const FINEST_SECONDS = 60;

export function isSameDeadline(one: Deadline, other: Deadline): boolean {
  const gap = Math.min(Math.abs(one.at - other.at), Math.abs(one.ahead - other.ahead));
  return gap <= Math.max(FINEST_SECONDS, one.slack + other.slack);
}

/** Formats a deadline such as `<in 2 h>`. Undefined means that the trial did not change the timestamp. */
export function deadlineInWords(deadline: Deadline | undefined): string {
  if (deadline === undefined) return "<unchanged>";
  const minutes = Math.round(deadline.ahead / 60);
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  return `<in ${[hours > 0 && `${hours} h`, (rest > 0 || hours === 0) && `${rest} min`].filter(Boolean).join(" ")}>`;
}
