/**
 * Analyses a request that the user gave: detects whether its body is a form or JSON, finds its idempotency key, and
 * separates the caller's headers.
 */

import { Failure } from "../../core/fail.ts";
import { isPattern, withField } from "../../core/field.ts";
import { isMap, parseJson, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { checkDepth } from "../../http/samples/body-depth.ts";
import { isKeyField, isKeyHeader, type KeyPlace, PATH_PLACE } from "../../http/samples/key-place.ts";
import { multipartFields } from "../../http/samples/multipart.ts";
import { leavesIn, nameAt, type Sample } from "../../http/samples/sample.ts";
import { formJson } from "../../model/target/payload-form.ts";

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
