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

/** Masks a time as its distance from the start of the trial, in whole days. */
export function daysInWords(days: number): string {
  return days === 0 ? "<today>" : days > 0 ? `<in ${days} days>` : `<${-days} days ago>`;
}

/** Reads what `daysInWords` has written. Returns undefined for any other cell. */
export function daysIn(cell: string | null | undefined): number | undefined {
  const [whole, ahead, ago] = /^<(?:today|in (\d+) days|(\d+) days ago)>$/.exec(cell ?? "") ?? [];
  return whole === undefined ? undefined : Number(ahead ?? 0) - Number(ago ?? 0);
}
