/** Finds the lists in a body of JSON or NDJSON. Items stay text, so that a 64-bit id keeps its digits. */
import { type Node, parseTree } from "jsonc-parser";
import { parseJson } from "./json.ts";

export interface ItemList {
  readonly items: readonly string[];
  /** The whole body with other items in this list. */
  bodyWith(items: readonly string[]): string;
}

/** Returns the lists that have items, the outermost first. Inside a list, only the first item is searched. */
export function listsIn(body: string, contentType = ""): readonly ItemList[] {
  if (/nd-?json|json-?l\b|json-?lines/i.test(contentType) || parseJson(body) === undefined) return linesIn(body);
  const nodes = [parseTree(body) ?? []].flat();
  for (const { type, children = [] } of nodes)
    for (const child of type === "array" ? children.slice(0, 1) : children) nodes.push(child);
  return nodes.filter(({ type, children }) => type === "array" && children?.length).map((node) => listAt(body, node));
}

function listAt(body: string, { offset, length, children = [] }: Node): ItemList {
  return {
    items: children.map((child) => body.slice(child.offset, child.offset + child.length)),
    bodyWith: (items) => `${body.slice(0, offset)}[${items.join(",")}]${body.slice(offset + length)}`,
  };
}

function linesIn(body: string): readonly ItemList[] {
  const items = body.split(/\r?\n/).filter((line) => line.trim() !== "");
  if (items.length === 0 || items.some((line) => parseJson(line) === undefined)) return [];
  const separator = body.includes("\r\n") ? "\r\n" : "\n";
  return [{ items, bodyWith: (others) => others.join(separator) + body.slice(body.trimEnd().length) }];
}
