/**
 * Generates variants of recorded data for tests. It puts unusual values, such as `__proto__` or very long texts, into
 * the fields whose content comes from the tested service or from the user.
 */
import fc from "fast-check";

// biome-ignore format: a list
const TEXTS = [
  "", " ", "null", "NaN", "-0", "1e999", "9".repeat(400), "0.1000000000000000055", "1798945200", "<today>", "[", "{", "[]",
  '{"id":null}', '{"id":{"toString":1},"__proto__":[]}', "__proto__", "constructor", "a(b[*", "\\", "$&", "%", "%E0%A4",
  "</script><x-odd>", "`|`", "\u0000\u001b[2J\r\n", "\ud800", "👩‍👩‍👧 é\u202e", "0000-00-00 00:00:00", "x ".repeat(1_500),
];
const NUMBERS = [0, -1, 0.1 + 0.2, 1e-9, 2 ** 31, 1e21];
/** Unusual names to try. The empty string is not among them, because a name is never empty. */
const NAMES = ["__proto__", "constructor", "toString", "a(b[*", "a.b/c d", "%", "$&", "<x-odd>", "7", "注文\\"];

export interface OddPlaces {
  /** Matches the paths of the values that may be replaced. In a path, `*` stands for an array index. */
  readonly values: RegExp;
  /** Matches the paths of values that may also become null, which is how JSON stores NaN and Infinity. */
  readonly nulls?: RegExp;
  /**
   * Matches the paths that hold names, such as table names. If a name is replaced, it changes at all of these paths.
   */
  readonly names?: RegExp;
}

export interface Oddity {
  readonly edits: readonly { path: string; text: string; number: number; isNull: boolean; every: number }[];
  readonly renamed: readonly (readonly [from: string, to: string])[];
}

export function oddities(data: unknown, { values, names }: OddPlaces): fc.Arbitrary<Oddity> {
  const [paths, words] = [new Set<string>(), new Set<string>()];
  mapped(data, "", String, (value, path) => {
    if (values.test(path)) paths.add(path);
    const [found, inPath] = names?.exec(path) ?? [];
    if (found) words.add(inPath ?? String(value));
    return value;
  });
  const edit = fc.record({
    path: fc.constantFrom(...paths),
    text: fc.constantFrom(...TEXTS),
    number: fc.constantFrom(...NUMBERS),
    isNull: fc.boolean(),
    every: fc.integer({ min: 1, max: 3 }),
  });
  const plain = [...words].filter((word) => /^\w+$/.test(word));
  return fc.record({
    edits: fc.array(edit, { maxLength: 24, size: "max" }),
    renamed:
      plain.length === 0
        ? fc.constant([])
        : fc.array(fc.tuple(fc.constantFrom(...plain), fc.constantFrom(...NAMES)), { maxLength: 2 }),
  });
}

/** Returns a copy of the data with unusual values and names. A name is replaced in object keys and inside strings. */
export function withOddity<Data>(data: Data, { edits, renamed }: Oddity, { values, nulls, names }: OddPlaces): Data {
  const rename = (text: string): string =>
    renamed.reduce((rest, [from, to]) => rest.replace(new RegExp(`\\b${from}\\b`, "g"), () => to), text);
  const keyAt = (key: string, path: string): string => (names?.exec(path)?.[1] === key ? rename(key) : key);
  let count = 0;
  return mapped(data, "", keyAt, (value, path) => {
    const edit = edits.find((one) => one.path === path && count++ % one.every === 0);
    if (edit?.isNull && nulls?.test(path)) return null;
    if (typeof value === "number") return edit?.number ?? value;
    return edit?.text ?? (values.test(path) || names?.test(path) ? rename(value) : value);
  }) as Data;
}

function mapped(
  value: unknown,
  path: string,
  keyAt: (key: string, path: string) => string,
  leafAt: (value: string | number, path: string) => unknown,
): unknown {
  if (typeof value === "string" || typeof value === "number") return leafAt(value, path);
  if (Array.isArray(value)) return value.map((one) => mapped(one, `${path}/*`, keyAt, leafAt));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [
      keyAt(key, `${path}/${key}`),
      mapped(one, `${path}/${key}`, keyAt, leafAt),
    ]),
  );
}
