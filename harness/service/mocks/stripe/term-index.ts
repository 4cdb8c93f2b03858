/** An index of Stripe objects by terms such as `charge customer=cus_1`, so that listing a page needs no full scan. */

interface Numbered {
  /** The sort key. Newer items have higher numbers. */
  readonly number: number;
}

/** The index returns only candidates, which the caller must test, because an item's old terms are never removed. */
export class TermIndex<Item extends Numbered> {
  /** The items of each term, oldest first. */
  readonly #byTerm = new Map<string, Item[]>();

  add(item: Item, terms: readonly string[]): void {
    for (const term of terms) {
      const items = this.#byTerm.get(term) ?? [];
      const place = placeOf(items, item.number);
      if (items.length === 0) this.#byTerm.set(term, [item]);
      else if (items[place] !== item) items.splice(place, 0, item);
    }
  }

  /** Yields candidates with a number less than `below`, newest first. It scans only the term with the fewest items. */
  *newestFirst(terms: readonly string[], below = Infinity): Generator<Item> {
    const items = this.#rarest(terms);
    for (let place = placeOf(items, below) - 1; place >= 0; place -= 1) yield items[place] as Item;
  }

  *oldestFirst(terms: readonly string[], above = -Infinity): Generator<Item> {
    const items = this.#rarest(terms);
    for (let place = placeOf(items, above); place < items.length; place += 1)
      if (items[place]?.number !== above) yield items[place] as Item;
  }

  save(): ReadonlyMap<string, readonly Item[]> {
    return new Map([...this.#byTerm].map(([term, items]) => [term, [...items]]));
  }

  restore(saved: ReadonlyMap<string, readonly Item[]>): void {
    this.#byTerm.clear();
    for (const [term, items] of saved) this.#byTerm.set(term, [...items]);
  }

  keepOnly(kept: ReadonlySet<Item>): void {
    for (const [term, items] of this.#byTerm) {
      const left = items.filter((item) => kept.has(item));
      if (left.length === 0) this.#byTerm.delete(term);
      else this.#byTerm.set(term, left);
    }
  }

  #rarest(terms: readonly string[]): readonly Item[] {
    const lists = terms.map((term) => this.#byTerm.get(term) ?? []);
    return lists.reduce((rarest, items) => (items.length < rarest.length ? items : rarest));
  }
}

/** The index of the first item whose number is at least `number`, found by binary search. */
function placeOf(items: readonly Numbered[], number: number): number {
  let [from, to] = [0, items.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((items[middle] as Numbered).number < number) from = middle + 1;
    else to = middle;
  }
  return from;
}
