/** Turns an operation of a document into requests that can be tried: parameters get values, and what they name is made first. */
import { randomUUID } from "node:crypto";
import { parseJson, pointerTo, valueAt } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { withoutKey } from "../given-request.ts";
import type { KeyPlace } from "../key-place.ts";
import {
  type Candidate,
  isMap,
  leavesIn,
  nameAt,
  operationName,
  type Sample,
  type Written,
  writtenRequest,
} from "../sample.ts";
import { bodiesOf, choicesOf, exampleOf } from "./bodies.ts";
import { literal, mapOf } from "./document.ts";
import { lineOf, successOf, type Write } from "./operations.ts";
import { ENTRY, fieldsOf, isText, keyword, sampleOf } from "./schema.ts";

/** OpenAPI 3.0, section 4.7.12.2: parameters with these names are ignored. */
const RESERVED_HEADER = /^(accept|content-type|authorization)$/i;

/** `writes`: all operations of the document. One of them may make what this one needs. */
export function candidateOf(write: Write, place: KeyPlace, writes: readonly Write[]): Candidate {
  const bodies = bodiesOf(write);
  const key = inExample(place, bodies[0] ?? "");
  const plain = bodies.map((body) => withoutKey(sampleFor(write, body, {}), key));
  const needs = needsOf(write, plain[0]?.body ?? "", writes);
  const prepared = needs.length === 0 ? [] : plain.map(({ body }, turn) => withSetup(write, body, needs, turn));
  const [first = sampleFor(write, "", {}), ...others] = [...prepared, ...plain];
  const fields = fieldsOf(write.media["schema"]);
  const texts = fieldsOf(write.media["schema"], 1).filter(
    (field) => isText(field) && ["enum", "format", "readOnly"].every((name) => !keyword(field, name)),
  );
  return {
    line: lineOf(write),
    name: operationName(String(write.operation["operationId"] ?? write.path)),
    key,
    samples: [first, ...others],
    success: successOf(write).status,
    choices: choicesOf(fields),
    spareTexts: texts.map(({ pointer }) => pointer),
  };
}

/** A key inside a map stands below the name that the example gives to its entry. */
function inExample(place: KeyPlace, body: string): KeyPlace {
  if (!("body" in place)) return place;
  const [map = "", rest] = place.body.split(`/${ENTRY}`);
  const [name = ENTRY] = Object.keys(mapOf(valueAt(parseJson(body), map)));
  return rest === undefined ? place : { body: `${map}${pointerTo(name)}${rest}` };
}

/** `made`: for parameters of the path, the names in `setup`. */
function sampleFor(
  { method, path, parameters, type, key }: Write,
  body: string,
  made: Readonly<Record<string, string>>,
): Sample {
  const required = (place: string): [string, string][] =>
    parameters
      .filter((one) => one["in"] === place && one["required"] === true)
      .map((one) => [String(one["name"]), textFor(one)]);
  const filled = path.replace(/#.*/, "").replaceAll(/\{([^}]+)\}|[^!-~]+/g, (whole, name?: string) => {
    if (name === undefined) return encodeURIComponent(whole);
    if (Object.hasOwn(made, name)) return `\${${made[name]}}`;
    return encodeURIComponent(textFor(parameters.find((one) => one["in"] === "path" && one["name"] === name) ?? {}));
  });
  const query = new URLSearchParams(required("query")).toString();
  const headers = required("header")
    .filter(([name]) => !RESERVED_HEADER.test(name) && !(key !== null && "header" in key && key.header === name))
    .map(([name, value]) => [name.toLowerCase(), literal(value).replaceAll(/[^ -~]+/g, " ")]);
  const isUsual = type === null || /^application\/json|urlencoded|\*/.test(type);
  return {
    method,
    path: query === "" ? filled : `${filled}${filled.includes("?") ? "&" : "?"}${query}`,
    headers: { ...Object.fromEntries(headers), ...(!isUsual && { "content-type": literal(type) }) },
    body,
    ...(type?.includes("urlencoded") && isMap(parseJson(body)) && { isForm: true }),
  };
}

function textFor(parameter: Written): string {
  const value = exampleOf(parameter) ?? sampleOf(parameter["schema"], "required") ?? "string";
  return value === "string" || value === 0 ? "1" : String(value);
}

/** A value that another operation makes. */
interface Need {
  /** In `setup`. */
  readonly name: string;
  readonly maker: Write;
  /** The name of a parameter of the path, or a JSON pointer of the body. */
  readonly place: string;
}

/** `POST /accounts` makes the `{id}` of `/accounts/{id}/transfers`, and the `from_account_id` of a body. */
function needsOf(write: Write, body: string, writes: readonly Write[]): readonly Need[] {
  const makers = writes.filter((one) => one.method === "POST" && one !== write);
  const inPath = [...write.path.matchAll(/\/\{([^}]+)\}/g)].flatMap(({ 1: place = "", index }) => {
    const maker = makers.find(({ path }) => path.replace(/\/$/, "") === write.path.slice(0, index));
    return maker === undefined ? [] : [{ name: `${thingOf(maker)}_id`, maker, place }];
  });
  const inBody = leavesIn(body).flatMap(({ pointer, value }) => {
    const name = operationName(nameAt(pointer))
      .replaceAll("-", "_")
      .replace(/(_id)?$/, "_id");
    const isId = typeof value === "string" && pointer.lastIndexOf("/") === 0;
    const maker = isId && makers.find((one) => !one.path.includes("{") && `_${name}`.endsWith(`_${thingOf(one)}_id`));
    return maker ? [{ name, maker, place: pointer }] : [];
  });
  return [...inPath, ...inBody];
}

function thingOf({ path }: Write): string {
  return operationName(path).replaceAll("-", "_").replace(/ies$/, "y").replace(/s$/, "");
}

/** `turn` chooses among the bodies of each request of `setup`. */
function withSetup(write: Write, body: string, needs: readonly Need[], turn: number): Sample {
  const made = Object.fromEntries(needs.map(({ place, name }) => [place, name]));
  const filled = needs
    .filter(({ place }) => place.startsWith("/") && valueAt(parseJson(body), place) !== undefined)
    .reduce((text, { place, name }) => withValue(text, place, `\${${name}}`), body);
  const setup = needs.map(({ name, maker, place }) => {
    const bodies = bodiesOf(maker);
    const answered = successOf(maker, 2).fields.map(({ pointer }) => pointer);
    const value = answered.find((pointer) => ["id", "sid", name, place].includes(nameAt(pointer))) ?? "/id";
    return [
      name,
      {
        request: writtenRequest(withOwnKey(sampleFor(maker, bodies[turn % bodies.length] ?? "", made), maker.key)),
        value,
      },
    ];
  });
  return { ...sampleFor(write, filled, made), setup: Object.fromEntries(setup) };
}

/** The harness adds no key to a request of `setup`. */
function withOwnKey(sample: Sample, key: KeyPlace | null): Sample {
  if (key === null) return sample;
  if ("header" in key) return { ...sample, headers: { ...sample.headers, [key.header.toLowerCase()]: randomUUID() } };
  return isMap(parseJson(sample.body)) ? { ...sample, body: withValue(sample.body, key.body, randomUUID()) } : sample;
}
