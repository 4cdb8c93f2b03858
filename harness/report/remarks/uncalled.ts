/** What a report says about a dependency that got no call. */
import type { Report } from "../report.ts";

export function uncalledText(name: string): string {
  return `no call reached ${name}: no tested route calls it, or the service does not use \${dependency.${name}}, or HTTPS_PROXY for a host. If a worker makes the calls, start it with start.beside`;
}

/**
 * Returns one part's notes about what it did not watch. Drops "no call reached" notes if another part called that
 * dependency, which proves its address is right.
 */
export function omittedIn(part: Pick<Report, "watched">, all: readonly Pick<Report, "watched">[]): readonly string[] {
  const untrue = all.flatMap(({ watched }) => watched?.dependencies ?? []).map(uncalledText);
  return (part.watched?.omitted ?? []).filter((text) => !untrue.includes(text));
}
