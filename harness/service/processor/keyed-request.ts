/** Extracts the idempotency key, the operation's reference, and the fingerprint from a client's request. */
import { createHmac, randomBytes } from "node:crypto";
import { decoded } from "../../http/burst/content-encoding.ts";
import type { DescribedClient, Place } from "../../model/client/client.ts";
import { bodyFields, type Fields, fieldText, formFields } from "../../model/client/request-fields.ts";
import { BODY_BYTES_MAX, type Incoming } from "./processor-server.ts";

export interface KeyedRequest {
  readonly incoming: Incoming;
  /** The decompressed body. */
  readonly text: string;
  readonly key: string | null;
  /** The value that identifies the operation. The client file's `operation` setting says where it is in the request. */
  readonly reference: string | null;
  /** The body fields that a retry must repeat, without the idempotency key. */
  readonly fields: Fields;
  /** Hashes of the request's parts, without the idempotency key. `caller` is the hash of the credentials. */
  readonly digests: Readonly<Record<"caller" | "endpoint" | "query" | "body", string>>;
}

export function keyedRequest(incoming: Incoming, { file, contract, key: place }: DescribedClient): KeyedRequest {
  const { method, path, query, headers } = incoming;
  const text = unpacked(incoming.body, headers["content-encoding"]);
  const all = bodyFields(text, headers["content-type"] ?? "");
  const key = valueIn(incoming, text, all, place)?.replace(/^"(.*)"$/, "$1") ?? null;
  // Remove the key from the body only if it is not a header key, because a short key may occur there by chance.
  const withoutKey = (value: string): string => (key && place.header === undefined ? value.replace(key, "") : value);
  const isCompared = (pointer: string): boolean => !file.ignore.some((one) => `${pointer}/`.startsWith(`${one}/`));
  const compared = (fields: Fields, holdsKey: (pointer: string) => boolean): readonly (readonly [string, string])[] =>
    [...fields]
      .filter(([pointer]) => isCompared(pointer))
      .map(([pointer, value]) => [pointer, holdsKey(pointer) ? withoutKey(value) : value] as const)
      .sort(([one], [other]) => (one < other ? -1 : 1));
  const fields = compared(all, (pointer) => pointer === pointerOf(place) || place.pattern !== undefined);
  const credentials = headers.authorization ?? headers["x-api-key"] ?? "";
  return {
    incoming,
    text,
    key,
    reference: file.operation === undefined ? null : valueIn(incoming, text, all, file.operation),
    fields: new Map(fields),
    digests: {
      caller: digestOf(credentials),
      endpoint: digestOf([method, place.path === undefined ? path : withoutKey(path)]),
      query: digestOf(compared(formFields(query), (pointer) => pointer === `/${place.query}`)),
      body: digestOf(contract.fingerprint === "raw" ? withoutKey(text) : fields),
    },
  };
}

/**
 * Whether a request is a write that needs deduplication. Reads are not, and neither are PUT and DELETE without a key
 * (RFC 9110 section 9.2.2).
 */
export function isOperation({ incoming: { method }, key, fields }: KeyedRequest): boolean {
  if (["GET", "HEAD", "OPTIONS"].includes(method)) return false;
  const isGraphqlRead = /^\s*(query\b[^{]*)?\{/.test(fieldText(fields, "/query") ?? "");
  return key !== null || !(isGraphqlRead || ["PUT", "DELETE"].includes(method));
}

/** The salt is never recorded, so that a card number cannot be found from its digest by brute force. */
const SALT = randomBytes(16);

export function digestOf(value: unknown): string {
  return createHmac("sha256", SALT).update(JSON.stringify(value)).digest("base64url").slice(0, 16);
}

/** Decompresses a body. Throws if it is not valid in its `Content-Encoding`. */
export function unpacked(body: Buffer, encoding: string | undefined): string {
  const content = decoded(body, encoding, BODY_BYTES_MAX);
  if (typeof content === "string") throw new Error(`the compressed body is ${content}`);
  return content.toString();
}

function pointerOf({ body, pointer, graphql }: Place): string | undefined {
  return body ?? pointer ?? (graphql && `/variables/${graphql.replace("$", "").replaceAll(".", "/")}`);
}

export function valueIn(incoming: Incoming, text: string, fields: Fields, place: Place): string | null {
  const whole = wholeValueIn(incoming, text, fields, place);
  return whole === null || place.pattern === undefined ? whole : matchOf(place.pattern, whole);
}

function wholeValueIn({ headers, path, query }: Incoming, text: string, fields: Fields, place: Place): string | null {
  if (place.header !== undefined) return headers[place.header.toLowerCase()]?.toString() ?? null;
  if (place.query !== undefined) return new URLSearchParams(query).get(place.query);
  if (place.path !== undefined) return matchOf(place.path, path);
  const pointer = pointerOf(place);
  return pointer === undefined ? text : fieldText(fields, pointer);
}

function matchOf(pattern: string, text: string): string | null {
  const match = new RegExp(pattern).exec(text);
  return match === null ? null : (match[1] ?? match[0]);
}
