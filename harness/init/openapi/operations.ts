/** Lists the writing operations of an OpenAPI document, and finds where each takes its idempotency key. */

import { isKeyField, isKeyHeader, type KeyPlace, PATH_PLACE } from "../../http/samples/key-place.ts";
import { nameAt, ranked, type Written } from "../../http/samples/sample.ts";
import { listOf, mapOf, pathIn } from "../../service/openapi/document.ts";
import { type Field, fieldsOf, isText, keyword } from "../../service/openapi/schema.ts";
import { METHODS, rankOf } from "./meaning.ts";

export interface Write {
  readonly method: string;
  /** Includes the server's base path, and has `{name}` for parameters. */
  readonly path: string;
  /** The path without the server's base path. */
  readonly ownPath: string;
  readonly operation: Written;
  readonly parameters: readonly Written[];
  /** The media type of the body, or null if there is no body. */
  readonly type: string | null;
  readonly media: Written;
  /** Null if the document declares no idempotency key. */
  readonly key: KeyPlace | null;
  /** The name of the path parameter that holds the idempotency key, if any. */
  readonly keyParameter: string | undefined;
}

const DESCRIBES_A_KEY = /idempoten(cy|t) (key|token|identifier|check)|for idempotency|ensur\w+ idempotency/i;
const IN_A_FILTER = /(filters?|where|query|criteria|search)\//i;
const HEADER_IN_PROSE = /\b(?:x-)?idempotency-key\b/i;

/** The writing operations, with the most important to test first. */
export function writesOf(root: Written): readonly Write[] {
  const writes = Object.entries(mapOf(root["paths"])).flatMap(([path, item]) =>
    METHODS.filter((method) => method.toLowerCase() in mapOf(item)).map((method) =>
      writeOf(root, path, mapOf(item), method),
    ),
  );
  return ranked(writes, rankOf);
}

export function lineOf({ method, path }: Write): string {
  return `${method} ${path}`;
}

function writeOf(root: Written, path: string, item: Written, method: string): Write {
  const operation = mapOf(item[method.toLowerCase()]);
  const listed = [item, operation].flatMap(({ parameters }) => listOf(parameters)).map(mapOf);
  const parameters = [...new Map(listed.map((one) => [`${one["in"]} ${one["name"]}`, one])).values()];
  const content = mapOf(mapOf(operation["requestBody"])["content"]);
  const [type = null] = ranked(Object.keys(content), (one) =>
    one === "application/json" ? 0 : /json|urlencoded/.test(one) ? 1 : 2,
  );
  const media = mapOf(content[type ?? ""]);
  const keyParameter = path.match(/(?<=\{)[^}]+/g)?.find(isKeyField);
  const declared =
    keyParameter === undefined
      ? (headerIn(parameters) ?? fernHeader(root, operation) ?? fieldIn(media["schema"]))
      : PATH_PLACE;
  const [inProse] = HEADER_IN_PROSE.exec(`${operation["summary"]} ${operation["description"]}`) ?? [];
  return {
    method,
    path: `${basePath(operation, item, root)}${path.startsWith("/") ? "" : "/"}${path}`,
    ownPath: path,
    operation,
    parameters,
    type,
    media,
    key: declared ?? (inProse === undefined ? null : { header: inProse }),
    keyParameter,
  };
}

/** Returns the URL path of the first `servers` entry in `holders`, which are parts of an OpenAPI document. */
function basePath(...holders: readonly Written[]): string {
  const { url = "", variables } = mapOf(holders.flatMap(({ servers }) => listOf(servers))[0]);
  const filled = String(url).replaceAll(/\{([^}]+)\}/g, (whole, name: string) =>
    String(mapOf(mapOf(variables)[name])["default"] ?? whole),
  );
  return pathIn(filled).replace(/\/$/, "");
}

function headerIn(parameters: readonly Written[]): KeyPlace | null {
  const headers = parameters.filter((one) => one["in"] === "header");
  const header =
    headers.find(({ name }) => isKeyHeader(String(name))) ??
    headers.find(
      ({ name, description }) => /key|id$|token/i.test(String(name)) && DESCRIBES_A_KEY.test(String(description)),
    );
  return header === undefined ? null : { header: String(header["name"]) };
}

/** Reads the key header from the OpenAPI extensions of Fern, an SDK generator. */
function fernHeader(root: Written, operation: Written): KeyPlace | null {
  const [first] = listOf(root["x-fern-idempotency-headers"]);
  if (operation["x-fern-idempotent"] !== true || first === undefined) return null;
  return { header: String(mapOf(first)["header"] ?? first) };
}

function fieldIn(schema: unknown): KeyPlace | null {
  const fields = fieldsOf(schema).filter(
    (field) => field.schema["readOnly"] !== true && isSingleValue(field) && !IN_A_FILTER.test(field.pointer),
  );
  const isDescribed = (field: Field): boolean =>
    isText(field) && DESCRIBES_A_KEY.test(String(keyword(field, "description")));
  const field = fields.find(({ pointer }) => isKeyField(nameAt(pointer))) ?? fields.find(isDescribed);
  return field === undefined ? null : { body: field.pointer };
}

/** Excludes objects and arrays, because a filter such as `{ any_: [...] }` can have the name of a key too. */
function isSingleValue(field: Field): boolean {
  return (
    isText(field) ||
    (["properties", "items"].every((name) => !keyword(field, name)) && keyword(field, "type") !== "object")
  );
}

/** The lists and other resources that need no id, such as `GET /products`. */
export function readsOf(root: Written): readonly Write[] {
  return Object.entries(mapOf(root["paths"]))
    .filter(([path, item]) => "get" in mapOf(item) && !path.includes("{"))
    .map(([path, item]) => writeOf(root, path, mapOf(item), "GET"));
}

/** The JSON pointers of the operation's first documented 2xx response. */
export function returnedBy({ operation }: Write): readonly string[] {
  const [, response] = Object.entries(mapOf(operation["responses"])).find(([code]) => /^2\d\d$/.test(code)) ?? [];
  const [media] = Object.values(mapOf(mapOf(response)["content"]));
  return fieldsOf(mapOf(media)["schema"], 2).map(({ pointer }) => pointer);
}
