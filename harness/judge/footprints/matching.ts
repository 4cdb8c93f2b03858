/** Pairs as many spans of one list as possible with spans of another that overlap them. */
import type { Span } from "../../model/run/writes.ts";

export function overlap(one: Span, other: Span): boolean {
  return one.from <= other.until && other.from <= one.until;
}

/**
 * Each pair is in the map in both directions. The span that ends first takes the overlapping span that ends first. No
 * other choice leaves more for the rest, so the number of pairs is the largest possible.
 */
export function matched<One extends Span, Other extends Span>(
  ones: readonly One[],
  others: readonly Other[],
): ReadonlyMap<One | Other, One | Other> {
  const byEnd = (one: Span, other: Span): number => (one.until === other.until ? 0 : one.until - other.until);
  // Both keep their order, and lose a span when it is paired or over.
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
 * The window of a span that has no partner: the spans of its own list that could be without one instead, and the time that
 * they cover. `others` is the other list.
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
