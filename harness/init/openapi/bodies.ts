/**
 * Builds sample request bodies for an OpenAPI operation: its example, a body with the required fields, and a body with
 * all fields.
 */

import { isDeeperThan } from "../../core/depth.ts";
import { parseJson } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { withValue } from "../../core/payload-text.ts";
import { BODY_DEPTH_MAX, isTooDeep } from "../../http/samples/body-depth.ts";
import { type Leaf, leavesIn, nameAt } from "../../http/samples/sample.ts";
import { listOf, literal } from "../../service/openapi/document.ts";
import { exampleOf, type Field, fieldsOf, keyword, sampleOf } from "../../service/openapi/schema.ts";
import type { Write } from "./operations.ts";

/**
 * Realistic values by field name. A schema without examples gives "string", which few services accept in these fields.
 */
const LIKELY_TEXTS: readonly (readonly [name: RegExp, values: readonly string[]])[] = [
  [/currency/i, ["usd", "USD"]],
  [/country/i, ["US", "us"]],
  [/amount|price|^value$/i, ["19.99", "1999"]],
  [/mail/i, ["user@example.com"]],
];
/** Values to try for a field with a `pattern`, which the sampler ignores. */
const USUAL_FORMS = ["ABC", "ABC-123", "1", "1234", "12345", "12345678", "123456789", "+15555550100"];
const MATCHED_CHARACTERS_MAX = 16;

/** Returns at least one body. */
export function bodiesOf({ type, media }: Write): readonly string[] {
  if (type === null) return [""];
  const example = exampleOf(media);
  const given = example === undefined ? [] : [typeof example === "string" ? example : jsonOf(example)];
  if (!/json|urlencoded|\*/.test(type)) return [literal(given[0] ?? "")];
  const fields = fieldsOf(media["schema"]);
  const made = (["required", "all"] as const)
    .map((which) => jsonOf(sampleOf(media["schema"], which) ?? {}))
    .flatMap((body) => [0, 1].map((turn) => withLikelyValues(body, fields, turn)));
  const bodies = [
    ...new Set([...given.filter((text) => parseJson(text) !== undefined && !isTooDeep(text)), ...made]),
  ].map(literal);
  return [...bodies.filter((body) => body !== "{}"), ...bodies.filter((body) => body === "{}")];
}

/** An example that is nested too deeply for a target file counts as empty. */
function jsonOf(example: unknown): string {
  return isDeeperThan(example, BODY_DEPTH_MAX) ? "{}" : JSON.stringify(example);
}

/** `turn` is the index into the likely values of each field. */
function withLikelyValues(body: string, fields: readonly Field[], turn: number): string {
  return leavesIn(body).reduce((text, leaf) => {
    const field = fields.find(({ pointer }) => pointer === leaf.pointer) ?? { pointer: leaf.pointer, schema: {} };
    const isGiven = ["example", "examples", "default", "enum", "const"].some(
      (name) => keyword(field, name) !== undefined,
    );
    const value = isGiven ? undefined : likelyValue(leaf, field, turn);
    return value === undefined ? text : withValue(text, leaf.pointer, value);
  }, body);
}

function likelyValue({ pointer, value }: Leaf, field: Field, turn: number): unknown {
  if (typeof value === "number") return value > 0 ? undefined : Math.min(1, Number(keyword(field, "maximum") ?? 1));
  if (typeof value !== "string" || !"string".startsWith(value.slice(0, 6))) return undefined;
  const [, texts = []] = LIKELY_TEXTS.find(([name]) => name.test(nameAt(pointer))) ?? [];
  const pattern = keyword(field, "pattern");
  const fitting = typeof pattern === "string" ? matching(pattern, [...texts, value, ...USUAL_FORMS]) : texts;
  return fitting[turn] ?? fitting[0];
}

/** Returns the texts that match `pattern`. Skips long texts, on which a regular expression could be very slow. */
function matching(pattern: string, texts: readonly string[]): readonly string[] {
  const expression = orElse(() => new RegExp(pattern), null);
  // The pattern uses the regular expression syntax of another language.
  if (expression === null) return texts;
  return texts.filter((text) => text.length <= MATCHED_CHARACTERS_MAX && expression.test(text));
}

/** The allowed values of each field that has `enum` or `const`. */
export function choicesOf(fields: readonly Field[]): Readonly<Record<string, readonly unknown[]>> {
  const entries = fields.map((field) => {
    const values = listOf(keyword(field, "enum") ?? [keyword(field, "const")]).filter(
      (one) => one !== undefined && one !== null,
    );
    return [field.pointer, values.map((one) => (typeof one === "string" ? literal(one) : one))] as const;
  });
  return Object.fromEntries(entries.filter(([, values]) => values.length > 0));
}
