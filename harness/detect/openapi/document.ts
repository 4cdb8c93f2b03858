/**
 * Reads an OpenAPI document with the files that it refers to. A reference to a URL is never fetched: the document may be a
 * stranger's. The parser's own loader confuses equal file names in two folders, so all files become one document first.
 */
import { readFile, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { unescape as percentDecoded } from "node:querystring";
import { dereference, upgrade } from "@scalar/openapi-parser";
import { parse } from "yaml";
import { Failure, messageOf } from "../../core/fail.ts";
import { parseJson } from "../../core/json.ts";
import { isMap, type Written } from "../sample.ts";

export interface ApiDocument {
  /** Without `$ref`. Schemas can contain themselves. */
  readonly root: Written;
  /** References that were not followed, each with the reason. */
  readonly unread: readonly string[];
}

/** The largest documents of payment APIs have a tenth of this. */
const BYTES_MAX = 64 * 1024 * 1024;
const FILES = "x-idemproof-files";
const REMOTE = /^([a-z][a-z0-9+.-]*:|\/\/|\\\\)/i;

export async function readDocument(path: string): Promise<ApiDocument> {
  const entry = await valueIn(path).catch((error: unknown) => {
    throw new Failure("usage", `${path}: ${messageOf(error)}; expected an OpenAPI document in JSON or YAML`, {
      cause: error,
    });
  });
  if (!isMap(entry) || (entry["openapi"] ?? entry["swagger"]) === undefined) {
    throw new Failure("usage", `${path}: found no \`openapi\` at the top, expected an OpenAPI document`);
  }
  const unread = new Set<string>();
  const files = await referredFiles(resolve(path), entry, unread);
  const current = entry["swagger"] === undefined ? entry : upgrade({ ...entry, swagger: "2.0" }).specification;
  const { schema } = dereference({ ...current, [FILES]: files });
  for (const holder of referencesIn(schema)) {
    const reference = String(holder["$ref"]);
    if (reference.startsWith("#"))
      unread.add(`${reference.replace(new RegExp(`/${FILES}/\\d+`), "")} (it points to nothing)`);
    delete holder["$ref"];
  }
  return { root: mapOf(schema), unread: [...unread] };
}

/** The contents of all other files, by their number. Each reference to a file is changed to point into this list. */
async function referredFiles(entryPath: string, entry: Written, unread: Set<string>): Promise<readonly unknown[]> {
  const paths = [entryPath];
  const contents: unknown[] = [];
  for (const path of paths) {
    const content =
      path === entryPath
        ? entry
        : await valueIn(path).catch((error: unknown) => {
            unread.add(`${path} (${messageOf(error)})`);
            return {};
          });
    contents.push(path === entryPath ? null : content);
    for (const holder of referencesIn(content)) {
      const [file = "", pointer = ""] = String(holder["$ref"]).split("#");
      if (REMOTE.test(file)) {
        unread.add(`${file} (a URL is never fetched)`);
        continue;
      }
      const target = file === "" ? path : resolve(dirname(path), percentDecoded(file));
      if (!paths.includes(target)) paths.push(target);
      holder["$ref"] = target === entryPath ? `#${pointer}` : `#/${FILES}/${paths.indexOf(target)}${pointer}`;
    }
  }
  return contents;
}

function referencesIn(value: unknown): readonly Record<string, unknown>[] {
  const all = new Set<object>([Object(value)]);
  for (const one of all) {
    for (const part of Object.values(one)) if (typeof part === "object" && part !== null) all.add(part);
  }
  return [...all].filter(isMap).filter((one) => typeof one["$ref"] === "string");
}

async function valueIn(path: string): Promise<unknown> {
  const facts = await stat(path).catch(() => null);
  if (facts === null) throw new Error("found no such file");
  if (!facts.isFile()) throw new Error("found a folder or a device");
  if (facts.size > BYTES_MAX) throw new Error(`found more than ${BYTES_MAX} bytes`);
  const bytes = await readFile(path);
  // PowerShell saves a download as UTF-16.
  const encoding = bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8";
  const text = new TextDecoder(encoding).decode(bytes).replaceAll(/\r\n?/g, "\n");
  try {
    return parseJson(text) ?? parse(text, { merge: true, uniqueKeys: false, maxAliasCount: 10_000, logLevel: "error" });
  } catch (error) {
    throw new Error(messageOf(error).replace(/:?\n.*/s, ""), { cause: error });
  }
}

const EMPTY: Written = {};

export function mapOf(value: unknown): Written {
  return isMap(value) ? value : EMPTY;
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The path of an address in the document, never its host: that is production in most documents. */
export function pathIn(address: unknown): string {
  const path = String(address ?? "").replace(/^([^/]*\/\/[^/]*|[^/]*[.:{][^/]*)/, "");
  return path === "" || path.startsWith("/") ? path : `/${path}`;
}

/** `${env:NAME}` in a document must stay text in the target file. */
export function literal(text: string): string {
  return text.replaceAll("${", () => "$${");
}
