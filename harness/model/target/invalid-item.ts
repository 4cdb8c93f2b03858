/** Makes a body whose list begins with valid items and ends with an invalid one. */
import { isContainer, parseJson, pointerTo, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import type { Attempt } from "./operation.ts";

const MARKER = "${operation}";

type Entry = readonly [pointer: string, value: unknown];

/**
 * `invalid` is the invalid body from the target file, or null. If it changes a list item, the same change is applied to
 * the last item. Otherwise the last item gets a negative number or a null, which the target may accept. Returns null
 * for a body without a list of objects.
 */
export function withInvalidLastItem(plain: string, invalid: string | null): string | null {
  const lists = entriesOf(parseJson(plain)).filter(([, value]) => isListOfObjects(value));
  const [pointer, items] = lists.find(([, value]) => hasMarker(value)) ?? lists[0] ?? [];
  if (pointer === undefined || !isListOfObjects(items)) return null;
  const known = knownChanges(items, valueAt(parseJson(invalid ?? ""), pointer));
  const changes = known.length > 0 ? known : guessedChanges(items.at(-1));
  if (changes.length === 0) return null;
  // Stored items are found only by their marker. So the item with the marker stays valid, and an invalid copy is
  // appended.
  const index = items.length === 1 || hasMarker(items.at(-1)) ? items.length : items.length - 1;
  const last = JSON.parse(JSON.stringify(items.at(-1)).replaceAll(MARKER, "last-item")) as object;
  return withValue(plain, `${pointer}/${index}`, { ...last, ...Object.fromEntries(changes) });
}

export function hasSpoiledItem({ payload }: Attempt): boolean {
  return payload.kind === "invalid" && payload.item !== undefined;
}

/** Lists the value and all nested values with their JSON pointers, parents first. */
function entriesOf(value: unknown, pointer = ""): readonly Entry[] {
  const inner = isContainer(value) ? Object.entries(value) : [];
  return [[pointer, value], ...inner.flatMap(([name, one]) => entriesOf(one, pointer + pointerTo(name)))];
}

/** The fields in which the last changed item differs from its valid form. A removed field is undefined. */
function knownChanges(items: readonly Item[], spoiled: unknown): readonly Entry[] {
  if (!isListOfObjects(spoiled)) return [];
  const changes = spoiled.map((item, index) => {
    const valid = items[index] ?? {};
    return Object.keys({ ...valid, ...item })
      .filter((name) => JSON.stringify(valid[name]) !== JSON.stringify(item[name]) && !hasMarker(item[name]))
      .map((name): Entry => [name, item[name]]);
  });
  return changes.findLast(({ length }) => length > 0) ?? [];
}

function guessedChanges(item: Item = {}): readonly Entry[] {
  const fields = Object.entries(item);
  const numbers = fields.filter(([, value]) => typeof value === "number").map(([name]): Entry => [name, -1]);
  return numbers.length > 0 ? numbers : fields.map(([name]) => [name, null]);
}

type Item = Readonly<Record<string, unknown>>;

function isListOfObjects(value: unknown): value is readonly Item[] {
  return Array.isArray(value) && value.length > 0 && value.every((item) => isContainer(item) && !Array.isArray(item));
}

function hasMarker(value: unknown): boolean {
  return JSON.stringify(value ?? null).includes(MARKER);
}
