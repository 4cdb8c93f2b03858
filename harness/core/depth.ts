/** Limits the nesting of values, because recursive code exhausts the stack at a few thousand levels. */

export const JSON_DEPTH_MAX = 1000;

/**
 * Whether the value is nested more than `depth` levels. A circular value, as from a YAML alias inside its own anchor,
 * always is.
 */
export function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeperThan(inner, depth - 1));
}
