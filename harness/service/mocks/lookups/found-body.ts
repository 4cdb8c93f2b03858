/** Builds a mock's response to a lookup, by inserting the found objects into the response body from the target file. */
import { isMap } from "../../../core/json.ts";
import { filledIn } from "../../../core/placeholder.ts";
import type { MadeObject } from "./made-objects.ts";

const COUNT = /^(total|count|total_?count|total_?results)$/i;
const NO_RESULTS = /^_?(errors|warnings|links)$/;

type Path = readonly string[];

/** The path to the list of results. Undefined if the body describes a single object, which may contain lists. */
export function listIn(body: unknown): Path | undefined {
  if (Array.isArray(body)) return [];
  if (!isMap(body) || "id" in body || hasId(body)) return undefined;
  return firstBelow(body, listIn);
}

/** Inserts the found objects into `body`. A list gets one item per object, and any other body gets the first object. */
export function bodyWith(body: unknown, found: readonly MadeObject[]): unknown {
  const list = listIn(body);
  const [first] = found;
  const changed = (value: unknown, [name, ...rest]: Path): unknown => {
    if (Array.isArray(value)) return found.map((one) => bodyWith(value[0] ?? {}, [one]));
    if (!isMap(value)) return value;
    if (name === undefined) return first ? withObject(value, first) : value;
    const counts = Object.keys(value).filter((one) => list && COUNT.test(one) && typeof value[one] === "number");
    return {
      ...value,
      ...Object.fromEntries(counts.map((one) => [one, found.length])),
      [name]: changed(value[name], rest),
    };
  };
  if (list !== undefined) return changed(body, list);
  return changed(JSON.parse(filledIn(JSON.stringify(body), { id: first?.id ?? "" })), objectIn(body) ?? []);
}

/**
 * Merges an object into the template. Its status comes from the target file, and the rest from the call that created
 * it.
 */
function withObject(template: Record<string, unknown>, { id, sent, responded }: MadeObject): unknown {
  const ids = Object.entries(responded).filter(([, value]) => String(value).includes(id));
  const own = Object.entries(sent).filter(
    ([name, value]) => typeof template[name] === typeof value && !/^(status|state)$/.test(name),
  );
  return { ...sent, ...responded, ...template, ...Object.fromEntries([...own, ...ids]) };
}

function objectIn(body: unknown): Path | undefined {
  if (!isMap(body)) return undefined;
  return "id" in body || hasId(body) || Object.keys(body).length === 0 ? [] : firstBelow(body, objectIn);
}

function hasId(map: Record<string, unknown>): boolean {
  return Object.values(map).some((value) => typeof value === "string" && value.includes("${id}"));
}

function firstBelow(map: Record<string, unknown>, pathIn: (value: unknown) => Path | undefined): Path | undefined {
  for (const [name, value] of Object.entries(map)) {
    const path = NO_RESULTS.test(name) ? undefined : pathIn(value);
    if (path !== undefined) return [name, ...path];
  }
  return undefined;
}
