/** How often a server has executed each statement or command, by its own count. */
export type Calls = Readonly<Record<string, number>>;

export function callsBetween(start: Calls, end: Calls): Calls {
  const more = Object.entries(end).map(([name, calls]) => [name, calls - (start[name] ?? 0)] as const);
  return Object.fromEntries(more.filter(([, calls]) => calls > 0));
}

/**
 * Estimates the statements per request. `requests` has the counts during each of several requests. The minimum per
 * statement is used, because background work raises only some counts. A frequent poll raises all, so the counts of an
 * equally long `idle` period correct for it.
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
