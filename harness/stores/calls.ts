/** How often a server has executed each statement or command, by its own count. */
export type Calls = Readonly<Record<string, number>>;

export function callsBetween(start: Calls, end: Calls): Calls {
  const more = Object.entries(end).map(([name, calls]) => [name, calls - (start[name] ?? 0)] as const);
  return Object.fromEntries(more.filter(([, calls]) => calls > 0));
}

/**
 * How many calls one request needs. `requests` has the calls counted during each of several requests. For each
 * statement the smallest count is right, because the target's background work adds to some of the counts but not to
 * all.
 */
export function callsOfOne(requests: readonly Calls[]): number {
  const names = new Set(requests.flatMap((calls) => Object.keys(calls)));
  return [...names].reduce((sum, name) => sum + Math.min(...requests.map((calls) => calls[name] ?? 0)), 0);
}
