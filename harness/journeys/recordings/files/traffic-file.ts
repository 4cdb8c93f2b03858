/** Recognises and reads files with recorded traffic. Error messages never quote their content, which may be secret. */

import { readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { isDeeperThan } from "../../../core/depth.ts";
import { Failure } from "../../../core/fail.ts";
import { parseJson, valueAt } from "../../../core/json.ts";
import { ranked } from "../../../http/samples/sample.ts";
import { mapOf } from "../../../service/openapi/document.ts";
import { decodedText } from "../../../target-file/text/text-encoding.ts";
import type { Recording } from "../recorded.ts";
import { harRecording } from "./har.ts";
import { harArchive, isArchive } from "./har-archive.ts";
import { httpRecording, type Include } from "./http-file.ts";
import { postmanRecording } from "./postman.ts";
import type { Variables } from "./variables.ts";

/**
 * A HAR file can be large, because it holds every script and image of its pages. A Node.js string cannot reach twice
 * this size.
 */
const FILE_BYTES_MAX = 256 * 1024 * 1024;
/** Limits the recursion into folders. Each folder takes two JSON levels. */
const COLLECTION_DEPTH_MAX = 200;
const BY_NAME = /\.(har|zip|http|rest)$|postman_(collection|environment|globals)[^/]*\.json$/i;
const BY_CONTENT = /"_postman_(id|variable_scope)"|schema\.(get)?postman\.com|^\s*\{\s*"log"\s*:\s*\{.*"entries"/s;
const EXPECTED = "a HAR file, a Postman collection (v2.0 or v2.1), or an .http file";

export function isTrafficFile(path: string): boolean {
  if (/^https?:\/\/|\s-/i.test(path) && textOf(path) === null) return false;
  if (BY_NAME.test(path)) return true;
  const text = /\.json$/i.test(path) ? (textOf(path) ?? "") : "";
  return BY_CONTENT.test(text) ? !/"(openapi|swagger)"\s*:\s*"\d/.test(text) : isEnvironment(parseJson(text));
}

/** Reads the requests of all files in order. A Postman environment file supplies the variables for the collections. */
export function readTraffic(paths: readonly string[]): Recording {
  const files = paths.map((path) => ({ path, ...contentOf(path) }));
  const environments = files.map(({ value }) => value).filter(isEnvironment);
  const all = files
    .filter(({ value }) => !isEnvironment(value))
    .map(({ path, text, value, attached }) => {
      const recording =
        value === undefined ? httpFile(path, text, attached) : jsonFile(path, value, environments, attached);
      if (recording.requests.length > 0) return recording;
      const example = value === undefined ? "a line such as POST http://localhost:3000/orders" : "at least one";
      throw new Failure("usage", `${path}: found no request, expected ${example}`);
    });
  if (all.length === 0)
    throw new Failure("usage", `${paths[0]}: found only an environment of Postman, expected its collection beside it`);
  return {
    requests: all.flatMap(({ requests }) => requests),
    defaults: Object.assign({}, ...all.map(({ defaults }) => defaults)),
    secrets: all.flatMap(({ secrets = [] }) => secrets),
  };
}

function contentOf(path: string): { readonly text: string; readonly value: unknown; readonly attached: Include } {
  const facts = statSync(path, { throwIfNoEntry: false });
  if (!facts?.isFile()) throw new Failure("usage", `${path}: found no such file, expected ${EXPECTED}`);
  if (facts.size > FILE_BYTES_MAX)
    throw new Failure(
      "usage",
      `${path}: found ${facts.size} bytes, expected at most ${FILE_BYTES_MAX}: export only the requests to your service`,
    );
  const bytes = bytesOf(path);
  const { text, attached } =
    bytes !== null && isArchive(bytes)
      ? harArchive(path, bytes, FILE_BYTES_MAX)
      : { text: decoded(bytes), attached: filesBeside(path) };
  if (text === null)
    throw new Failure(
      "usage",
      `${path}: found nothing that can be read as text, expected ${EXPECTED}: unpack it first`,
    );
  if (/\.(http|rest)$/i.test(path)) return { text, value: undefined, attached };
  try {
    return { text, value: JSON.parse(text), attached };
  } catch (error) {
    // Uses only the position, because the parser's message quotes the file, which may contain secrets.
    const position = /position (\d+)/.exec(String(error))?.[1];
    const line = position === undefined ? "" : `:${text.slice(0, Number(position)).split("\n").length}`;
    const found = text.trim() === "" ? "an empty file" : "JSON that is broken or cut off";
    throw new Failure("usage", `${path}${line}: found ${found}, expected ${EXPECTED}: export it again`);
  }
}

function jsonFile(path: string, value: unknown, environments: readonly unknown[], attached: Include): Recording {
  const entries = valueAt(value, "/log/entries");
  if (Array.isArray(entries)) return harRecording(entries, attached);
  if (isDeeperThan(value, COLLECTION_DEPTH_MAX))
    throw new Failure(
      "usage",
      `${path}: found JSON with more than ${COLLECTION_DEPTH_MAX} levels, expected ${EXPECTED}`,
    );
  // Postman's API returns a collection inside a `collection` field.
  const collection = valueAt(value, "/collection") ?? value;
  if (Array.isArray(valueAt(collection, "/item"))) return postmanRecording(collection, environments);
  const found = Array.isArray(valueAt(value, "/requests"))
    ? "a Postman collection of version 1, expected v2.1: import it into Postman, and export it again"
    : `JSON without \`log.entries\` or \`item\`, expected ${EXPECTED}`;
  throw new Failure("usage", `${path}: found ${found}`);
}

function httpFile(path: string, text: string, include: Include): Recording {
  const folder = dirname(path);
  const [open, hidden] = ["http-client.env.json", "http-client.private.env.json"].map((name) =>
    mapOf(parseJson(textOf(join(folder, name)) ?? "")),
  );
  const names = Object.keys({ ...open, ...hidden }).filter((name) => name !== "$shared");
  const [chosen = ""] = ranked(names, (name) => Number(!/local|dev/i.test(name)));
  const variablesIn = (file: unknown): Variables => {
    const all = Object.entries({ ...mapOf(mapOf(file)["$shared"]), ...mapOf(mapOf(file)[chosen]) });
    return Object.fromEntries(all.filter(([, one]) => typeof one !== "object").map(([name, one]) => [name, `${one}`]));
  };
  const recording = httpRecording(text, { ...variablesIn(open), ...variablesIn(hidden) }, include);
  return { ...recording, secrets: [...(recording.secrets ?? []), ...Object.values(variablesIn(hidden))] };
}

/** Returns a reader that allows only files in the folder of `path` or in the project. */
function filesBeside(path: string): Include {
  const folder = dirname(path);
  return (name) => {
    const file = resolve(folder, name);
    const content = textOf(file);
    const isInside = (root: string): boolean => realpathSync(file).startsWith(realpathSync(root) + sep);
    return content !== null && [folder, "."].some(isInside) ? content : null;
  };
}

function isEnvironment(value: unknown): boolean {
  const isBare = Object.keys(mapOf(value)).every((name) => /^(id|name|values|timestamp)$/.test(name));
  return "_postman_variable_scope" in mapOf(value) || (isBare && valueAt(value, "/values/0/key") !== undefined);
}

/** Returns null if the file is missing or is not text. */
function textOf(path: string): string | null {
  return decoded(bytesOf(path));
}

function decoded(bytes: Buffer | null): string | null {
  const text = bytes && decodedText(bytes);
  // Decodes leniently, so that one body in another encoding does not make the whole file unreadable.
  return typeof text === "object" && text !== null ? String(bytes) : text;
}

function bytesOf(path: string): Buffer | null {
  try {
    const facts = statSync(path);
    return facts.isFile() && facts.size <= FILE_BYTES_MAX ? readFileSync(path) : null;
  } catch {
    // The caller reports the missing file.
    return null;
  }
}
