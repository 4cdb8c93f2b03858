/** Limits the nesting of values, because recursive code exhausts the stack at a few thousand levels. */

export const JSON_DEPTH_MAX = 1000;

/** Also true for a value that contains itself, as an alias inside its own anchor makes one. */
export function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeperThan(inner, depth - 1));
}
