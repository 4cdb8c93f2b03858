/**
 * Reads an OpenAPI document with the files that it refers to. A reference to a URL is never fetched: the document may
 * be untrusted. All files become one document first.
 */
import { readFile, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { unescape as percentDecoded } from "node:querystring";
import { getHeapStatistics } from "node:v8";
import { Failure, messageOf } from "../../core/fail.ts";
import { isMap, parseJson } from "../../core/json.ts";
import { sourceText } from "../machine/files.ts";
import { referencesIn, resolveReferences } from "./references.ts";
import type { Written } from "./written.ts";
import { parseYaml } from "./yaml-pieces.ts";

export interface ApiDocument {
  /** The document with all `$ref`s resolved. Schemas can be circular. */
  readonly root: Written;
  /** References that were not followed, each with the reason. */
  readonly unread: readonly string[];
}

/** The size limit for an OpenAPI document. It is ten times the size of the largest payment API documents. */
export const BYTES_MAX = 64 * 1024 * 1024;
/** The estimated heap bytes per byte of the document: its text, the parsed values, and the search for `$ref`s. */
const HEAP_PER_BYTE = 20;
/** The memory for each object or list, which matters in a document with millions of small ones. */
const HEAP_PER_BRACKET = 250;
const FILES = "x-idemproof-files";
const REMOTE = /^([a-z][a-z0-9+.-]*:|\/\/|\\\\)/i;

/** `download` holds the bytes if `path` is a URL. A downloaded document cannot refer to local files. */
export async function readDocument(path: string, download?: Buffer): Promise<ApiDocument> {
  const entry = await (download ? parsed(download) : valueIn(path)).catch((error: unknown) => {
    throw new Failure("usage", `${path}: ${messageOf(error)}; expected an OpenAPI document in JSON or YAML`, {
      cause: error,
    });
  });
  if (!isMap(entry) || (entry["openapi"] ?? entry["swagger"]) === undefined) {
    throw new Failure("usage", `${path}: found no \`openapi\` at the top, expected an OpenAPI document`);
  }
  const unread = new Set<string>();
  const files = download ? [] : await referredFiles(resolve(path), entry, unread);
  const root = { ...(entry["swagger"] === undefined ? entry : await upgraded(entry)), [FILES]: files };
  for (const reference of resolveReferences(root))
    unread.add(`${reference.replace(new RegExp(`/${FILES}/\\d+`), "")} (it points to nothing)`);
  return { root, unread: [...unread] };
}

/**
 * Converts a Swagger 2 document to OpenAPI 3.1. The converter is loaded lazily, because other documents do not need it.
 */
async function upgraded(entry: Written): Promise<Written> {
  const { upgrade } = await import("@scalar/openapi-upgrader");
  return mapOf(upgrade({ ...entry, swagger: "2.0" }, "3.1"));
}

/** Loads all files that the document refers to into a list, and rewrites each file `$ref` to point into that list. */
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

async function valueIn(path: string): Promise<unknown> {
  const facts = await stat(path).catch(() => null);
  if (facts === null) throw new Error("found no such file");
  if (!facts.isFile()) throw new Error("found a folder or a device");
  if (facts.size > BYTES_MAX) throw new Error(`found more than ${BYTES_MAX} bytes`);
  checkHeap(facts.size, facts.size * HEAP_PER_BYTE);
  return parsed(await readFile(path));
}

async function parsed(bytes: Buffer): Promise<unknown> {
  checkHeap(bytes.length, countOf(bytes, "{[") * HEAP_PER_BRACKET);
  const text = sourceText(bytes);
  try {
    return parseJson(text) ?? parseYaml(text);
  } catch (error) {
    throw new Error(messageOf(error).replace(/:?\n.*/s, ""), { cause: error });
  }
}

function checkHeap(bytes: number, neededBytes: number): void {
  if (neededBytes <= getHeapStatistics().heap_size_limit) return;
  const megabytes = Math.ceil(neededBytes / 2 ** 20);
  throw new Error(`found ${bytes} bytes, which need more memory: set NODE_OPTIONS=--max-old-space-size=${megabytes}`);
}

function countOf(bytes: Buffer, characters: string): number {
  let count = 0;
  for (const byte of Buffer.from(characters)) {
    for (let at = bytes.indexOf(byte); at >= 0; at = bytes.indexOf(byte, at + 1)) count += 1;
  }
  return count;
}

const EMPTY: Written = {};

export function mapOf(value: unknown): Written {
  return isMap(value) ? value : EMPTY;
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The path of a server URL in the document. The host is dropped, because it is usually a production server. */
export function pathIn(address: unknown): string {
  const path = String(address ?? "").replace(/^([^/]*\/\/[^/]*|[^/]*[.:{][^/]*)/, "");
  return path === "" || path.startsWith("/") ? path : `/${path}`;
}

/** Escapes `${`, so that text such as `${env:NAME}` from a document is not expanded in the target file. */
export function literal(text: string): string {
  return text.replaceAll("${", () => "$${");
}
