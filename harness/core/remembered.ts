type Known<Key, Value> = Pick<Map<Key, Value>, "has" | "get"> & { set(key: Key, value: Value): unknown };

/** The value of `key` in a map. If there is none yet, stores the result of `make` first. */
export function remembered<Key, Value>(all: Known<Key, Value>, key: NoInfer<Key>, make: () => NoInfer<Value>): Value {
  if (!all.has(key)) all.set(key, make());
  return all.get(key) as Value;
}
