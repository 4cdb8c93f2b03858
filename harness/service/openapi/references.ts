/**
 * Replaces each `$ref` of a document with what it points to. Nothing is copied, so a large document stays small.
 *
 * `json-schema-ref-parser` rejects a document in which one `$ref` points to nothing, and drops the keys beside it.
 */
import { unescape as percentDecoded } from "node:querystring";
import { isMap, stepsOf } from "../../core/json.ts";

type Holder = Record<string, unknown>;

export function referencesIn(value: unknown): readonly Holder[] {
  const all = new Set<object>([Object(value)]);
  for (const one of all) {
    for (const part of Object.values(one)) if (typeof part === "object" && part !== null) all.add(part);
  }
  return [...all].filter(isMap).filter((one) => typeof one["$ref"] === "string");
}

/**
 * Resolves `$ref`s in place. Keys next to a `$ref` override those of its target. Returns the local references that have
 * no target.
 */
export function resolveReferences(root: object): readonly string[] {
  const dangling = new Set<string>();
  const resolved = (holder: unknown): unknown => {
    if (!isMap(holder) || typeof holder["$ref"] !== "string") return holder;
    const reference = holder["$ref"];
    // Delete the `$ref` before following it, so that circular references do not loop forever.
    delete (holder as Holder)["$ref"];
    if (!reference.startsWith("#")) return holder;
    const pointer = percentDecoded(reference.slice(1));
    const target = /^(\/|$)/.test(pointer) ? stepsOf(pointer).reduce(below, root) : undefined;
    if (target === undefined) dangling.add(reference);
    return isMap(target) ? Object.assign(holder, { ...target, ...holder }) : holder;
  };
  const below = (value: unknown, step: string): unknown =>
    Object.hasOwn(Object(value), step) ? resolved((value as Holder)[step]) : undefined;
  for (const holder of referencesIn(root)) resolved(holder);
  return [...dangling];
}
