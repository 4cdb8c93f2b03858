/** Computes a maximum matching between two lists of time spans. Two spans can be paired if they overlap. */
import type { Span } from "../../../model/run/writes.ts";

export function overlap(one: Span, other: Span): boolean {
  return one.from <= other.until && other.from <= one.until;
}

/**
 * Returns a maximum matching, with each pair in both directions. The span that ends first takes the overlapping span
 * that ends first. This greedy choice leaves the most options for the rest.
 */
export function matched<One extends Span, Other extends Span>(
  ones: readonly One[],
  others: readonly Other[],
): ReadonlyMap<One | Other, One | Other> {
  const byEnd = (one: Span, other: Span): number => (one.until === other.until ? 0 : one.until - other.until);
  // Both sets stay sorted. A span is removed when it is paired or has ended.
  const [left, right] = [new Set<One | Other>(ones.toSorted(byEnd)), new Set<One | Other>(others.toSorted(byEnd))];
  const pairs = new Map<One | Other, One | Other>();
  for (const span of [...left, ...right].sort(byEnd)) {
    const candidates = left.delete(span) ? right : right.delete(span) ? left : undefined;
    for (const partner of candidates ?? []) {
      if (partner.from > span.until) continue;
      candidates?.delete(partner);
      pairs.set(span, partner).set(partner, span);
      break;
    }
  }
  return pairs;
}

/**
 * For an unmatched span: the spans of its list that could be the unmatched one instead, and the time that they cover.
 * `others` is the other list.
 */
export function windowOf<One extends Span>(
  single: One,
  others: readonly Span[],
  pairs: ReadonlyMap<Span, Span>,
): Span & { readonly members: readonly One[] } {
  const members = new Set([single]);
  let { from, until } = single;
  for (let size = 0; size < members.size; ) {
    size = members.size;
    for (const other of others) {
      const partner = overlap(other, { from, until }) ? (pairs.get(other) as One | undefined) : undefined;
      if (partner === undefined) continue;
      members.add(partner);
      [from, until] = [Math.min(from, partner.from), Math.max(until, partner.until)];
    }
  }
  return { from, until, members: [...members] };
}
