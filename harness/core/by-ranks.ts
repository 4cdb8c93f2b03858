/** Compares two lists of ranks for `sort`. The first rank that differs decides, and the lower one comes first. */
export function byRanks(one: readonly number[], other: readonly number[]): number {
  return one.map((rank, at) => rank - (other[at] ?? 0)).find((gap) => gap !== 0) ?? 0;
}
