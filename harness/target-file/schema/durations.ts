/** A key of the schema that ends in `Ms` takes milliseconds, or a time with its unit: `leaseMs: 2s`. */

export function isDurationKey(name: PropertyKey | undefined): boolean {
  return typeof name === "string" && /^ms$|Ms$/.test(name);
}
