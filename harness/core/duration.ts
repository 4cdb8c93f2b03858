/** Parses durations such as `250ms`, `2s`, `1m30s`, `1.5 min`, `24 hours`, and `7d`. */

export const DAY_MS = 86_400_000;

const UNITS: readonly (readonly [names: string, ms: number])[] = [
  ["ms|msecs?|milliseconds?", 1],
  ["s|secs?|seconds?", 1_000],
  ["m|mins?|minutes?", 60_000],
  ["h|hrs?|hours?", 3_600_000],
  ["d|days?", DAY_MS],
  ["w|weeks?", 604_800_000],
];

/** A lower-case pattern that matches all unit names, for the published schemas. */
export const DURATION_UNITS = UNITS.map(([names]) => names).join("|");

/** Returns null if the text is not a duration, or if a number in it has no unit. */
export function msWithUnit(text: string): number | null {
  const plain = text
    .trim()
    .toLowerCase()
    .replaceAll(/(?<=[a-z])(,? and|,) /g, " ");
  const parts = [...plain.matchAll(/(\d*\.\d+|\d+)\s*([a-z]+)\s*/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== plain) return null;
  const ms = parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * msOfUnit(unit), 0);
  // Round away floating-point errors from the multiplication.
  return Number.isFinite(ms) ? Number(ms.toFixed(6)) : null;
}

function msOfUnit(unit: string): number {
  return UNITS.find(([names]) => new RegExp(`^(${names})$`).test(unit))?.[1] ?? Number.NaN;
}
