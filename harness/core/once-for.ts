import QuickLRU from "quick-lru";

/** These limits keep the texts of one function to a few megabytes. */
const TEXTS_MAX = 500;
const CHARACTERS_MAX = 8 * 1024;

/** Memoises `compute` by the identity of `key`, in a `WeakMap`. Only the first call for a key uses `others`. */
export function onceFor<Key extends object, Value, Others extends unknown[] = []>(
  compute: (key: Key, ...others: Others) => Value,
): (key: Key, ...others: Others) => Value {
  const known = new WeakMap<Key, Value>();
  return (key, ...others) => {
    if (!known.has(key)) known.set(key, compute(key, ...others));
    return known.get(key) as Value;
  };
}

/** Remembers the results of a pure function for recent short texts. */
export function onceForText<Value>(compute: (text: string) => Value): (text: string) => Value {
  const known = new QuickLRU<string, Value>({ maxSize: TEXTS_MAX });
  return (text) => {
    if (text.length > CHARACTERS_MAX) return compute(text);
    // `get` may store `text` again, in place of its copy.
    let value = known.peek(text);
    if (value === undefined) {
      // A slice would keep the whole text from which it was cut in memory.
      const copy: string = JSON.parse(JSON.stringify(text));
      value = compute(copy);
      known.set(copy, value);
    }
    return value;
  };
}
