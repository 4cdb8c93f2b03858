import { RecentMap } from "./recent-map.ts";

/** These limits keep the texts of one function to a few megabytes. */
const TEXTS_MAX = 500;
const CHARACTERS_MAX = 8 * 1024;

/** Remembers the result of a pure function for each object, for as long as that object lives. */
export function onceFor<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key) as Value;
  };
}

/** Remembers the results of a pure function for recent short texts. */
export function onceForText<Value>(compute: (text: string) => Value): (text: string) => Value {
  const known = new RecentMap<string, Value>(TEXTS_MAX);
  return (text) => {
    if (text.length > CHARACTERS_MAX) return compute(text);
    let value = known.get(text);
    if (value === undefined) {
      // A slice would keep the whole text from which it was cut in memory.
      const copy: string = JSON.parse(JSON.stringify(text));
      value = compute(copy);
      known.set(copy, value);
    }
    return value;
  };
}
