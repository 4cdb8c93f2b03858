/** A stored time that lies ahead. Equal plays give it the same moment, or the same distance from their start. */

/** All in seconds. */
export interface Deadline {
  /** Since 1970. */
  readonly at: number;
  /** After the start of its play. */
  readonly ahead: number;
  /** The clock explains a difference of this much, because the play took so long. */
  readonly slack: number;
}

/** Services round their times to minutes, so no finer difference counts. */
export const FINEST_SECONDS = 60;

export function isSameDeadline(one: Deadline, other: Deadline): boolean {
  const gap = Math.min(Math.abs(one.at - other.at), Math.abs(one.ahead - other.ahead));
  return gap <= Math.max(FINEST_SECONDS, one.slack + other.slack);
}

/** Undefined: the play has not moved the time. */
export function deadlineInWords(deadline: Deadline | undefined): string {
  if (deadline === undefined) return "<unchanged>";
  const minutes = Math.round(deadline.ahead / 60);
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  return `<in ${[hours > 0 && `${hours} h`, (rest > 0 || hours === 0) && `${rest} min`].filter(Boolean).join(" ")}>`;
}
