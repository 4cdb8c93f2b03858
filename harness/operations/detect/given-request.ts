/**
 * Analyses a request that the user gave: detects whether its body is a form or JSON, finds its idempotency key, and
 * separates the caller's headers.
 */

import { Failure } from "../../core/fail.ts";
import { isPattern, withField } from "../../core/field.ts";
import { isMap, parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { checkDepth } from "../../http/samples/body-depth.ts";
import {
  isKeyField,
  isKeyHeader,
  isRequestId,
  type KeyPlace,
  PATH_PLACE,
  USUAL_PLACE,
} from "../../http/samples/key-place.ts";
import { multipartFields } from "../../http/samples/multipart.ts";
import { type Candidate, leavesIn, nameAt, operationName, type Sample } from "../../http/samples/sample.ts";
import type { Headers } from "../../model/target/operation.ts";
import { formJson } from "../../model/target/payload-form.ts";

const LIKELY_KEY = /request[-_]?(id|key|token)$|\/client_?token$|dedup\w*([-_](id|key))?$|^(webhook|svix)-id$/i;

/** `place` is the location of the idempotency key, or null if the user did not give one. */
export function givenCandidate(given: Sample, place: KeyPlace | null): Candidate {
  const type = given.headers["content-type"];
  const isUsual = type === undefined || /^application\/(json|x-www-form-urlencoded)\s*(;|$)/i.test(type);
  const sample = withBody({ ...given, headers: isUsual ? {} : { "content-type": type } }, given.body);
  const found = place ?? keyIn({ ...sample, headers: given.headers });
  const key = found ?? likelyKeyIn({ ...sample, headers: given.headers }) ?? USUAL_PLACE;
  return {
    line: `${given.method} ${given.path.replace(/\?.*/, "")}`,
    name: operationName(given.path),
    key,
    isKeyAssumed: found === null,
    isNamed: true,
    // Removes only a certain key from the sample. A field that only looks like a key may be required next to the real
    // key.
    samples: [found === null ? sample : withoutKey(sample, key)],
    success: 201,
  };
}

/** All headers except `content-type` and the key, which belongs to a single request. */
export function callerHeaders(headers: Headers, key: KeyPlace): Headers {
  const others = ["content-type", "header" in key ? key.header.toLowerCase() : ""];
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !others.includes(name)));
}

/** Sets the request's body. Throws if it is neither JSON nor a form, and there is no `content-type` header. */
export function withBody(sample: Sample, given: string): Sample {
  checkDepth(given, "the body");
  const body = /^multipart/i.test(sample.headers["content-type"] ?? "") ? given : given.trim();
  if (body === "" || parseJson(body) !== undefined || "content-type" in sample.headers) return { ...sample, body };
  if (isFormText(body)) return { ...sample, body: formJson(new URLSearchParams(body)), isForm: true };
  throw new Failure(
    "usage",
    "found a body that is neither valid JSON nor a form: correct it, or name its type with --header 'content-type: …'",
  );
}

export function isFormText(body: string): boolean {
  return /^[\w%.[\]-]+=/.test(body);
}

/** Finds the key by `${key}` or by a usual name. Returns null if the request has neither. */
export function keyIn({ path, headers, body }: Sample): KeyPlace | null {
  if (path.includes("${key}")) return PATH_PLACE;
  const header = Object.keys(headers).find((name) => isKeyHeader(name) || headers[name]?.includes("${key}"));
  if (header !== undefined) return { header, ...(headers[header]?.startsWith('"') && { quoted: true }) };
  const part = multipartFields(body).find(({ name, value }) => value === "${key}" || isKeyField(name));
  if (part !== undefined) return { body: part.pattern };
  const field = leavesIn(body).find(({ pointer, value }) => value === "${key}" || isKeyField(nameAt(pointer)));
  return field === undefined ? keyInText(body) : { body: field.pointer };
}

/** A key inside a longer text, such as a GraphQL query or XML. Its place is a pattern of the words before it. */
function keyInText(body: string): KeyPlace | null {
  const [, before] = /([^$\n{}]{1,24})\$\{key\}/.exec(body) ?? /(@idempotent\(\s*key:\s*\\")/.exec(body) ?? [];
  if (before === undefined) return null;
  return { body: String.raw`${before.replaceAll(/[^\w\s@:=<>"]/g, "\\$&")}(\$\{key\}|[\w-]*)` };
}

/** Finds a request id. It may be the key or only a tracing id, which the service's behaviour shows later. */
function likelyKeyIn({ headers, body }: Sample): KeyPlace | null {
  const header = Object.keys(headers).find((name) => LIKELY_KEY.test(name) || isRequestId(name));
  if (header !== undefined) return { header };
  const field = leavesIn(body).find(({ pointer, value }) => typeof value === "string" && LIKELY_KEY.test(pointer));
  return field === undefined ? null : { body: field.pointer };
}

/**
 * Removes the idempotency key from the body. Otherwise a request that should have no key would still send the sample's
 * key.
 */
export function withoutKey(sample: Sample, key: KeyPlace): Sample {
  if ("body" in key && isPattern(key.body))
    return multipartFields(sample.body).length > 0 ? sample : { ...sample, body: withField(sample.body, key.body, "") };
  const fields = parseJson(sample.body);
  if (!("body" in key) || !isMap(fields) || valueAt(fields, key.body) === undefined) return sample;
  return { ...sample, body: withValue(sample.body, key.body, undefined) };
}
