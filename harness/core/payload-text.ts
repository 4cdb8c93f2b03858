/**
 * Edits JSON as text. Parsing and serialising it would change the value of 9007199254740993, and the spelling of 1.0.
 */
import { applyEdits, type JSONPath, modify, type Node, parseTree, stripComments } from "jsonc-parser";
import { parseJson, stepsOf } from "./json.ts";

/** The text with another value at a JSON pointer. Everything else stays as it is written. */
export function withValue(text: string, pointer: string, value: unknown): string {
  return applyEdits(text, modify(text, pathOf(parseJson(text), pointer), value, {}));
}

/** Appends `.0` to the first integer, as in `10.0`. Returns undefined if the JSON has no integer. */
export function withDecimalPoint(text: string): string | undefined {
  const nodes = [parseTree(text) ?? []].flat();
  for (const { type, offset, length, children = [] } of nodes) {
    const end = offset + length;
    if (type === "number" && /^-?\d+$/.test(text.slice(offset, end)))
      return `${text.slice(0, end)}.0${text.slice(end)}`;
    for (const child of children) nodes.push(child);
  }
  return undefined;
}

/** Removes comments from JSON text, as some editors allow them. */
export function withoutComments(text: string): string {
  return stripComments(text);
}

/** Converts a pointer such as `/lines/0/price` to a path of property names and array indexes. */
function pathOf(document: unknown, pointer: string): JSONPath {
  let place = document;
  return stepsOf(pointer).map((name) => {
    const isList = Array.isArray(place);
    place = typeof place === "object" && place !== null ? (place as Record<string, unknown>)[name] : undefined;
    return isList ? Number(name) : name;
  });
}

export interface Layout {
  /** The members of every object come in the opposite order. */
  readonly isReversed: boolean;
  /** One level of indentation. If it is empty, the output is a single line. */
  readonly indent: string;
}

/** The same JSON in another layout. Strings and numbers stay as they are written. */
export function inLayout(text: string, layout: Layout): string {
  const root = parseTree(text);
  return root === undefined ? text : nodeText(root, text, layout, "");
}

/** `before`: the indentation of the line on which the node begins. */
function nodeText(node: Node, text: string, layout: Layout, before: string): string {
  const { type, children = [], offset, length } = node;
  const inner = before + layout.indent;
  const within = ([open, close]: readonly [string, string], parts: readonly string[]): string => {
    if (parts.length === 0) return open + close;
    const line = layout.indent === "" ? "" : "\n";
    return `${open}${line}${parts.map((part) => inner + part).join(`,${line}`)}${line}${before}${close}`;
  };
  switch (type) {
    case "array":
      return within(
        ["[", "]"],
        children.map((child) => nodeText(child, text, layout, inner)),
      );
    case "object": {
      const members = children.map((child) => nodeText(child, text, layout, inner));
      return within(["{", "}"], layout.isReversed ? members.reverse() : members);
    }
    case "property":
      return children.map((child) => nodeText(child, text, layout, before)).join(layout.indent === "" ? ":" : ": ");
    default:
      return text.slice(offset, offset + length);
  }
}
