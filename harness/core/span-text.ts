const UNITS = [
  ["d", 86_400_000, 2],
  ["h", 3_600_000, 1],
  ["min", 60_000, 2],
  ["s", 1_000, 1],
] as const;

/** Formats a duration in a convenient unit: `30 s`, `90 s`, `5 min`, `24 h`, `7 d`. */
export function spanText(ms: number): string {
  const [unit, size] = UNITS.find(([, one, least]) => ms >= 0.99 * least * one) ?? ["ms", 1];
  return `${Number((ms / size).toFixed(unit === "h" ? 1 : 0))} ${unit}`;
}

/** Says how long a key is blocked. `lastsMs` is the lifetime of its claim, or undefined if the claim never expires. */
export function blockedText(lastsMs: number | undefined): string {
  return `blocked for ${lastsMs === undefined ? "ever" : spanText(lastsMs)}`;
}
