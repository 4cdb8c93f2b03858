/**
 * Names such as `${port}` in a target's commands, environment, and requests, which are replaced with values. `$${` stands
 * for a literal `${`.
 */

/**
 * Returns the part of a placeholder name before the first dot, such as `postgres` for `postgres.eu`, which names one of
 * several servers.
 */
export function kindOf(name: string): string {
  return name.replace(/\..*/s, "");
}

/** Names whose values differ between replicas. `prepare` cannot use them, since it runs before the replicas start. */
export const REPLICA_NAMES: readonly string[] = ["port", "http2Port", "replica"];

/** Whether the placeholder's value differs between replicas. That includes named ports such as `port.admin`. */
export function isReplicaName(name: string): boolean {
  return REPLICA_NAMES.includes(kindOf(name));
}

/** The parts of a server's URL, as in `${postgres.host}` and `${postgres.eu.host}`. */
export const URL_PARTS = ["host", "port", "user", "password", "database"] as const;

const PART = `\\.(?:${URL_PARTS.join("|")})`;
const NAME = `\\$\\{(\\w+(?:\\.\\w+(?:${PART})?)?)\\}`;
const LAST_PART = new RegExp(`${PART}$`);
const UNESCAPED_NAMES = new RegExp(`(?<!\\$)${NAME}`, "g");
const ESCAPES_AND_NAMES = new RegExp(`\\$\\$\\{|${NAME}`, "g");

/** Strips URL parts from placeholder names, so that `postgres.host` becomes `postgres`. */
export function withoutParts(names: readonly string[]): ReadonlySet<string> {
  const serverOf = (name: string): string => {
    if (["port", "sharedPort"].includes(kindOf(name))) return name;
    // Unless `${postgres.port}` is used too, `${postgres.user}` means a database named "user".
    const isDatabase = name === `${kindOf(name)}.user` && !names.includes(`${kindOf(name)}.port`);
    return isDatabase ? name : name.replace(LAST_PART, "");
  };
  return new Set(names.map(serverOf));
}

/** The names inside `${…}`, in the order of the text. */
export function namesIn(text: string): readonly string[] {
  return [...text.matchAll(UNESCAPED_NAMES)].map(([, name]) => name ?? "");
}

/** Replaces each `${name}` that has a value, and leaves the others unchanged. */
export function filledIn(text: string, values: Readonly<Record<string, string>>): string {
  return text.replaceAll(ESCAPES_AND_NAMES, (whole, name?: string) => {
    if (name === undefined) return "${";
    return Object.hasOwn(values, name) ? (values[name] ?? whole) : whole;
  });
}
