/** Groups items by a key, and preserves their order. Node 20 has no `Map.groupBy`. */
export function grouped<Item, Name>(items: Iterable<Item>, nameOf: (item: Item) => Name): Map<Name, [Item, ...Item[]]> {
  const groups = new Map<Name, [Item, ...Item[]]>();
  for (const item of items) {
    const name = nameOf(item);
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [item]);
    else group.push(item);
  }
  return groups;
}

/** Keeps the first item of each kind. */
export function firstOfEach<Item>(items: Iterable<Item>, kindOf: (item: Item) => unknown): Item[] {
  return [...grouped(items, kindOf).values()].map(([first]) => first);
}
