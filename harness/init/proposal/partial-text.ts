/** Merges the proposal of `init` into the user's partial target file, and keeps the user's lines and comments. */
import { isDeepStrictEqual } from "node:util";
import { type Document, isMap, isScalar, type Pair, parseDocument, type YAMLMap } from "yaml";
import { valueIn } from "../../target-file/file-value.ts";
import { nameOf } from "../../target-file/text/yaml-source.ts";

/**
 * Matches the paths of the YAML maps that are merged key by key. Every other value comes entirely from the user or
 * entirely from `init`.
 */
const SHARED =
  /^(start(\/(env|files))?|callers(\/[^/]+(\/(setup|headers))?)?|(operations|journeys)(\/[^/]+)?|dependencies(\/stripe)?|deliveries|tables|contract(\/(key|scope|replay|inFlight|stored))?)$/;
/**
 * Matches the paths at which the proposal replaces the user's value. `init` derives these values from the user's, for
 * example by inserting `${operation}`.
 */
const CHANGED =
  /^(start\/(directory|ready|migrate|prepare|command|env\/[^/]+)|operations\/[^/]+\/request|tables\/(count|ignore)|untested|journeys\/[^/]+\/(port|urlVariable))$/;

/** Merges `proposed`, the text of a complete target file, into the user's text `own`. */
export function completedText(own: string, proposed: string): string {
  const document = parseDocument(own, { merge: true });
  const additions = parseDocument(proposed);
  if (!isMap(document.contents) || !isMap(additions.contents)) return `${own.trim()}\n${proposed}`.trimStart();
  renameKinds(document, additions.toJS());
  const [mine, theirs] = [document.toJS(), additions.toJS()];
  const add = (map: YAMLMap, more: YAMLMap, path: readonly string[]): boolean => {
    let hasGrown = false;
    for (const pair of more.items) {
      const below = [...path, nameOf(pair)];
      const [present, value] = [map.items.find((one) => nameOf(one) === nameOf(pair)), valueIn(mine, below)];
      if (value === undefined) {
        map.items.splice(path.length === 0 ? placeAmong(map, more, pair) : map.items.length, 0, pair);
        hasGrown = true;
      } else if (present === undefined || isDeepStrictEqual(value, valueIn(theirs, below))) {
      } else if (value === null || isShortContract(below, value) || isChanged(below, value)) {
        present.value = pair.value;
        hasGrown = true;
      } else if (SHARED.test(below.join("/")) && isMap(present.value) && isMap(pair.value)) {
        hasGrown = add(present.value, pair.value, below) || hasGrown;
      }
    }
    // Switch the map to block style, because the added comments need separate lines.
    if (hasGrown) map.flow = false;
    return hasGrown;
  };
  add(document.contents, additions.contents, []);
  return document.toString({ lineWidth: 0, flowCollectionPadding: true });
}

/** Corrects `command` to `suite` or the reverse, if a draft guessed the wrong kind of test. */
function renameKinds(document: Document, proposed: unknown): void {
  const kinds = ["command", "suite"];
  for (const [name, journey] of Object.entries(valueIn(proposed, ["journeys"]) ?? {})) {
    const [own, kind] = [document.getIn(["journeys", name]), kinds.find((one) => valueIn(journey, [one]))];
    const key = isMap(own) && own.items.find((pair) => kinds.includes(nameOf(pair)))?.key;
    if (kind && isScalar(key)) key.value = kind;
  }
}

/**
 * The index at which to insert `pair`: before the first key that follows it in the proposal. This keeps the usual
 * order.
 */
function placeAmong(own: YAMLMap, proposed: YAMLMap, pair: Pair): number {
  const later = proposed.items.slice(proposed.items.indexOf(pair) + 1).map(nameOf);
  const index = own.items.findIndex((one) => later.includes(nameOf(one)));
  return index < 0 ? own.items.length : index;
}

/**
 * Whether the proposal replaces the user's value. `sandbox: false` is kept for later runs, although `init` itself
 * always uses the sandbox.
 */
function isChanged(path: readonly string[], value: unknown): boolean {
  return path.join("/") === "start/sandbox" ? value !== false : CHANGED.test(path.join("/"));
}

/** The short form `contract: strict` cannot hold the key's location, so it is replaced. */
function isShortContract(path: readonly string[], value: unknown): boolean {
  return path.join() === "contract" && typeof value === "string";
}
