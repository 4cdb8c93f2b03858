/** Reads and edits single settings of a target file, for commands that have only a report and do not load the whole file. */
import { isDeepStrictEqual } from "node:util";
import { isNode, isSeq, isMap as isYamlMap, type Node, parseDocument, stringify } from "yaml";
import { isMap } from "../core/json.ts";
import { isDottedKey, pathOf, withDottedKeys } from "./schema/dotted-keys.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";
import { YamlSource } from "./text/yaml-source.ts";

type Setting = readonly [key: string, value: unknown];

/** Returns an empty object if the text is not a YAML map. */
export function keysIn(text: string): Readonly<Record<string, unknown>> {
  const { value } = new YamlSource(withoutHiddenMarks(text));
  return isMap(value) ? value : {};
}

/**
 * Applies a line such as `tables.count: [fees]`, and keeps every other byte. A list keeps its earlier items.
 * JSON gets no `comment`. Returns undefined if the file cannot be edited safely.
 */
export function withSetting(bytes: Buffer, line: string, comment?: string): Buffer | undefined {
  const isUtf8 = Buffer.from(bytes.toString()).equals(bytes);
  const encoding = bytes[0] === 0xff || bytes[1] === 0 ? "utf16le" : isUtf8 ? "utf8" : "latin1";
  const before = bytes.toString(encoding);
  const settings = Object.entries(keysIn(line)).flatMap(dotted);
  const edited = settings.reduce<string | undefined>((text, one) => text && withValue(text, one), before);
  if (edited === undefined || settings.length === 0) return undefined;
  const after = isJson(before) ? edited : withComment(before, edited, comment);
  const result = Buffer.from(after, encoding);
  const isRight = result.toString(encoding) === after && isDeepStrictEqual(keysIn(after), keysIn(edited));
  return isRight ? result : undefined;
}

/** Appends the comment to each line of a YAML text that is new. */
export function withComment(before: string, after: string, comment = ""): string {
  const text = comment.replace(/[\p{Cc}\p{Bidi_Control}\s]+/gu, " ").trim();
  const old = new Set(before.split(/[\r\n]+/));
  return after.replace(/[^\r\n]+/g, (line) =>
    !text || old.has(line) || /^\s*#/.test(line) ? line : `${line} # ${text}`,
  );
}

/** Turns `dependencies: { bank: { atMostOnce: true } }` into `dependencies.bank.atMostOnce`. */
function dotted([key, value]: Setting): readonly Setting[] {
  const isSection = /^(\w+|dependencies\.[\w-]+)$/.test(key) && isMap(value);
  return isSection ? Object.entries(value).flatMap(([name, one]) => dotted([`${key}.${name}`, one])) : [[key, value]];
}

/** Replaces the value in place, or else adds a line. An edit is used only if it changes no other setting. */
function withValue(text: string, [key, given]: Setting): string | undefined {
  const path = isDottedKey(key) ? pathOf(key) : [key];
  const settingsIn = (some: string): unknown => withDottedKeys(keysIn(some));
  const old = path.reduce((map, name) => (isMap(map) ? map[name] : undefined), settingsIn(text));
  const items = Array.isArray(given) && given.length > 0 ? [old ?? []].flat() : undefined;
  const value = items ? [...new Set([...items, given].flat())] : given;
  if (isDeepStrictEqual(old, value)) return text;
  const document = documentOf(text);
  const nodes = [[key], path].map((place) => document.getIn(place, true)).filter(isNode);
  const tries = [...nodes.map((node) => replaced(text, node, value)), withLine(text, [key, value])];
  const expected = withPath(settingsIn(text), path, value);
  return tries.find((one) => isDeepStrictEqual(settingsIn(one), expected));
}

function withPath(map: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  const known = isMap(map) ? map : {};
  return name === undefined ? value : { ...known, [name]: withPath(known[name], rest, value) };
}

function replaced(text: string, node: Node, value: unknown): string {
  const last = isSeq(node) && Array.isArray(value) && value.length > 0 ? node.items.at(-1) : undefined;
  const [start = 0, end = 0] = (isNode(last) ? last : node).range ?? [];
  if (!isSeq(node) || !isNode(last)) return text.slice(0, start) + valueText(text, value) + text.slice(end);
  const added = [value].flat().slice(node.items.length);
  const dash = /[^\r\n]*$/.exec(text.slice(0, start))?.[0];
  const at = node.flow ? end : end + text.slice(end).search(/[\r\n]|$/);
  const items = added.map((item) => (node.flow ? ", " : lineEndOf(text) + dash) + valueText(text, item));
  return text.slice(0, at) + items.join("") + text.slice(at);
}

function withLine(text: string, [key, value]: Setting): string {
  const line = `${valueText(text, key)}: ${valueText(text, value)}`;
  if (isJson(text)) {
    const start = (documentOf(text).contents?.range[0] ?? 0) + 1;
    return `${text.slice(0, start)}${/^\s*/.exec(text.slice(start))?.[0]}${line},${text.slice(start)}`;
  }
  const indent = /^( *)[\w"']/m.exec(text)?.[1] ?? "";
  const end = /^(\.\.\.|---)\s*(?![\s\S])/m.exec(text)?.index ?? text.length;
  const head = text.slice(0, end).replace(/(?<![\r\n])$/, lineEndOf(text));
  return `${head}${indent}${line}${lineEndOf(text)}${text.slice(end)}`;
}

function valueText(text: string, value: unknown): string {
  const style = { collectionStyle: "flow", flowCollectionPadding: false, blockQuote: false, lineWidth: 0 } as const;
  return isJson(text) ? JSON.stringify(value) : stringify(value, style).trim();
}

function isJson(text: string): boolean {
  const { contents } = documentOf(text);
  return isYamlMap(contents) && contents.flow === true;
}

/** Replaces each lone CR with LF, because the parser does not take it for a line end. Offsets stay the same. */
function documentOf(text: string) {
  return parseDocument(text.replace(/\r(?!\n)/g, "\n"));
}

function lineEndOf(text: string): string {
  return /\r\n?|\n/.exec(text)?.[0] ?? "\n";
}
