/** A run numbers the attempts of a scenario: `client-network#12`. The number alone takes four bytes. */

/** Numbers below this one fit into a column. */
export const NUMBER_LIMIT = 0xffffffff;

export interface NumberedId {
  readonly scenario: string;
  readonly number: number;
}

/** Null: an id of another form, which has to be kept as it is. In an edited history it may not even be a string. */
export function numberedId(id: unknown): NumberedId | null {
  if (typeof id !== "string") return null;
  const at = id.lastIndexOf("#");
  if (at < 0) return null;
  const digits = id.slice(at + 1);
  const number = Number(digits);
  return number >= 0 && number < NUMBER_LIMIT && Number.isInteger(number) && String(number) === digits
    ? { scenario: id.slice(0, at), number }
    : null;
}
