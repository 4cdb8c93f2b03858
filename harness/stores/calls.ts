/** How often a server has executed each statement or command, by its own count. */
export type Calls = Readonly<Record<string, number>>;

export function callsBetween(start: Calls, end: Calls): Calls {
  const more = Object.entries(end).map(([name, calls]) => [name, calls - (start[name] ?? 0)] as const);
  return Object.fromEntries(more.filter(([, calls]) => calls > 0));
}

/**
 * How many calls one request needs. `requests` has the calls counted during each of several requests. For each
 * statement the smallest count is right, because the target's background work adds to some of the counts but not to
 * all. A frequent poll can add to all of them, so `idle` has the calls of an idle target in the time of one request.
 */
export function callsOfOne(requests: readonly Calls[], idle: Calls = {}): number {
  const names = new Set(requests.flatMap((calls) => Object.keys(calls)));
  const ofOne = (name: string): number => {
    const counts = requests.map((calls) => calls[name] ?? 0);
    const mean = counts.reduce((sum, count) => sum + count) / counts.length;
    return Math.max(0, Math.min(...counts, Math.round(mean - (idle[name] ?? 0))));
  };
  return [...names].reduce((sum, name) => sum + ofOne(name), 0);
}
