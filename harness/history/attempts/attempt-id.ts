/** Parses attempt ids such as `client-network#12`, so that only the number needs storing, in four bytes. */

/** Numbers below this limit fit into a `Uint32Array` column. */
export const NUMBER_LIMIT = 0xffffffff;

interface NumberedId {
  readonly scenario: string;
  readonly number: number;
}

/**
 * Returns null for an id of another form, which must be stored unchanged. In an edited history, the id may not even be
 * a string.
 */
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
