/** The largest number of time spans that overlap. A span that ends exactly when another begins does not overlap it. */
export function mostAtOnce(spans: readonly { readonly from: number; readonly until: number }[]): number {
  const changes = spans.flatMap(({ from, until }) => [
    { at: from, by: 1 },
    { at: until, by: -1 },
  ]);
  changes.sort((one, other) => one.at - other.at || one.by - other.by);
  let now = 0;
  let most = 0;
  for (const { by } of changes) {
    now += by;
    most = Math.max(most, now);
  }
  return most;
}
