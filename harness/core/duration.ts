/** Reads a time with its units, as people type it: `250ms`, `2s`, `1m30s`, `1.5 min`, `24 hours`, `7d`. */

const UNITS: readonly (readonly [names: string, ms: number])[] = [
  ["ms|msecs?|milliseconds?", 1],
  ["s|secs?|seconds?", 1_000],
  ["m|mins?|minutes?", 60_000],
  ["h|hrs?|hours?", 3_600_000],
  ["d|days?", 86_400_000],
  ["w|weeks?", 604_800_000],
];

/** For the published schemas, as a pattern in lower case. */
export const DURATION_UNITS = UNITS.map(([names]) => names).join("|");

/** Null: the text is not a time, or a number in it has no unit. */
export function msWithUnit(text: string): number | null {
  const plain = text
    .trim()
    .toLowerCase()
    .replaceAll(/(?<=[a-z])(,? and|,) /g, " ");
  const parts = [...plain.matchAll(/(\d*\.\d+|\d+)\s*([a-z]+)\s*/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== plain) return null;
  const ms = parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * msOfUnit(unit), 0);
  // Removes the error of floating point, as in 1.1 * 1000.
  return Number.isFinite(ms) ? Number(ms.toFixed(6)) : null;
}

function msOfUnit(unit: string): number {
  return UNITS.find(([names]) => new RegExp(`^(${names})$`).test(unit))?.[1] ?? Number.NaN;
}
