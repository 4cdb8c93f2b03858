/** Builds a request for an OpenAPI operation, with values for its parameters. */
import { isMap, parseJson, pointerTo, valueAt } from "../../core/json.ts";
import { isCredentialHeader, type KeyPlace } from "../../http/samples/key-place.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { literal, mapOf } from "../../service/openapi/document.ts";
import { ENTRY, exampleOf, sampleOf } from "../../service/openapi/schema.ts";
import { TOKEN } from "../requests/plan.ts";
import { withKey } from "../requests/request-options.ts";
import { NO_DIGEST } from "../requests/webhook-sender.ts";
import type { Write } from "./operations.ts";

/** Header parameters with these names are ignored, as OpenAPI 3.0, section 4.7.12.2 requires. */
const RESERVED_HEADER = /^(accept|content-type)$/i;
const SIGNATURE = /signature|hmac/i;

/** The path keeps its `{name}` parameters. `key` is where the request carries its idempotency key. */
export function requestFor(write: Write, body: string, key: KeyPlace | null): Sample {
  const { method, path, parameters, type, keyParameter } = write;
  const encoded = path
    .replace(/#.*/, "")
    .replaceAll(/[^!-~]+/g, encodeURIComponent)
    .replace(`{${keyParameter}}`, () => "${key}");
  const required = parameters.filter((one) => one["in"] === "query" && one["required"] === true);
  const query = new URLSearchParams(required.map((one) => [String(one["name"]), textFor(one)] as [string, string]));
  const headers = parameters.filter((one) => one["in"] === "header").flatMap(headerFor);
  const isUsual = type === null || /^application\/json\s*(;|$)|urlencoded|\*/.test(type);
  const sample = {
    method,
    path: query.size === 0 ? encoded : `${encoded}${encoded.includes("?") ? "&" : "?"}${query}`,
    headers: { ...Object.fromEntries(headers), ...(!isUsual && { "content-type": literal(type) }) },
    body,
    ...(type?.includes("urlencoded") && isMap(parseJson(body)) && { isForm: true }),
  };
  return withKey(sample, key && inExample(key, body));
}

export function pathExamples({ parameters }: Write): Readonly<Record<string, string>> {
  const inPath = parameters.filter((one) => one["in"] === "path");
  return Object.fromEntries(inPath.map((one) => [one["name"], encodeURIComponent(textFor(one))]));
}

/** Credentials and signatures are sent even if they are optional: a handler often checks them itself. */
function headerFor(parameter: Written): readonly (readonly [string, string])[] {
  const name = String(parameter["name"]).toLowerCase();
  if (SIGNATURE.test(name)) return [[name, NO_DIGEST]];
  if (isCredentialHeader(name) && exampleOf(parameter) === undefined)
    return [[name, name === "authorization" ? `Bearer ${TOKEN}` : TOKEN]];
  const isSent = (parameter["required"] === true || isCredentialHeader(name)) && !RESERVED_HEADER.test(name);
  return isSent ? [[name, literal(textFor(parameter)).replaceAll(/[^ -~]+/g, " ")]] : [];
}

function textFor(parameter: Written): string {
  const value = exampleOf(parameter) ?? sampleOf(parameter["schema"], "required") ?? "string";
  return value === "string" || value === 0 ? "1" : String(value);
}

/** For a key inside a map, replaces the placeholder in its pointer with the entry name from the example. */
function inExample(place: KeyPlace, body: string): KeyPlace {
  if (!("body" in place)) return place;
  const [map = "", rest] = place.body.split(`/${ENTRY}`);
  const [name = ENTRY] = Object.keys(mapOf(valueAt(parseJson(body), map)));
  return rest === undefined ? place : { body: `${map}${pointerTo(name)}${rest}` };
}
