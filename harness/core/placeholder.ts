/**
 * Names such as `${port}` in a target's commands, environment, and requests, which are replaced with values. `$${` stands
 * for a literal `${`.
 */

/** `postgres` for `postgres.eu`: a target can have several servers of one store. */
export function kindOf(name: string): string {
  return name.replace(/\..*/s, "");
}

/** Names whose values differ between replicas. `prepare` cannot use them, since it runs before the replicas start. */
export const REPLICA_NAMES: readonly string[] = ["port", "http2Port", "replica"];

/** The names inside `${…}`, in the order of the text. */
export function namesIn(text: string): readonly string[] {
  return [...text.matchAll(/(?<!\$)\$\{(\w+(?:\.\w+)?)\}/g)].map(([, name]) => name ?? "");
}

/** Replaces each `${name}` that has a value, and leaves the others unchanged. */
export function filledIn(text: string, values: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\$\{|\$\{(\w+(?:\.\w+)?)\}/g, (whole, name?: string) => {
    if (name === undefined) return "${";
    return Object.hasOwn(values, name) ? (values[name] ?? whole) : whole;
  });
}
