/**
 * Names such as `${port}` in a target's commands, environment, and requests, which are replaced with values. `$${` stands
 * for a literal `${`.
 */

export const LAB_NAMES = [
  "port",
  "http2Port",
  "replica",
  "postgres",
  "mysql",
  "redis",
  "amqp",
  "processor",
  "failpoints",
] as const;

/** A target can have several of each, such as `${postgres.eu}` and `${postgres.us}`. */
const STORE_NAMES: readonly string[] = ["postgres", "mysql", "redis"] satisfies (typeof LAB_NAMES)[number][];

/** What the lab provides under a name: `postgres` for `postgres.eu`. Null: nothing. */
export function kindOf(name: string): string | null {
  const [kind = "", own] = name.split(".");
  const known: readonly string[] = own === undefined ? LAB_NAMES : STORE_NAMES;
  return known.includes(kind) ? kind : null;
}

/** Names whose values differ between replicas. `prepare` cannot use them, since it runs before the replicas start. */
export const REPLICA_NAMES: readonly string[] = ["port", "http2Port", "replica"] satisfies (typeof LAB_NAMES)[number][];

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
