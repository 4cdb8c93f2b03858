/** Settings of a PostgreSQL server, by their names in `postgresql.conf`. */
export type Settings = Readonly<Record<string, string | number>>;

/** The settings as arguments of `postgres`. */
export function argumentsFor(settings: Settings): readonly string[] {
  return Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
}
