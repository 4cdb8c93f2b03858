/**
 * Reads and adds the key `known` of a target file, for commands that have only a report and do not load the whole file.
 */
import { isDeepStrictEqual } from "node:util";
import { isMap as isYamlMap, parseDocument } from "yaml";
import { isMap } from "../core/json.ts";
import { withoutHiddenMarks } from "./text/file-text.ts";
import { YamlSource } from "./text/yaml-source.ts";

const COMMENT = "# accepted failures; only new ones fail a run";

/** Returns an empty object if the text is not a YAML map. */
export function keysIn(text: string): Readonly<Record<string, unknown>> {
  const { value } = new YamlSource(withoutHiddenMarks(text));
  return isMap(value) ? value : {};
}

/** Adds the key and keeps every other byte. Returns undefined if the key cannot be added safely. */
export function withKnownKey(bytes: Buffer, path: string): Buffer | undefined {
  const isUtf8 = Buffer.from(bytes.toString()).equals(bytes);
  const encoding = bytes[0] === 0xff || bytes[1] === 0 ? "utf16le" : isUtf8 ? "utf8" : "latin1";
  const before = bytes.toString(encoding);
  const after = withLine(before, path);
  const isRight = isDeepStrictEqual(keysIn(after), { ...keysIn(before), known: path });
  return isRight ? Buffer.from(after, encoding) : undefined;
}

function withLine(text: string, path: string): string {
  const { contents } = parseDocument(text);
  if (isYamlMap(contents) && contents.flow) {
    const start = contents.range[0] + 1;
    const space = /^\s*/.exec(text.slice(start))?.[0] ?? "";
    return `${text.slice(0, start)}${space}"known": ${JSON.stringify(path)},${text.slice(start)}`;
  }
  const lineEnd = /\r\n?|\n/.exec(text)?.[0] ?? "\n";
  const indent = /^( *)[\w"']/m.exec(text)?.[1] ?? "";
  const end = /^(\.\.\.|---)\s*(?![\s\S])/m.exec(text)?.index ?? text.length;
  const head = text.slice(0, end).replace(/(?<![\r\n])$/, lineEnd);
  return `${head}${indent}known: ${path} ${COMMENT}${lineEnd}${text.slice(end)}`;
}
