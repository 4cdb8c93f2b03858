/**
 * Builds sample request bodies for an OpenAPI operation: its example, a body with the required fields, and a body with
 * all fields.
 */

import { isDeeperThan } from "../../core/depth.ts";
import { parseJson } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { withValue } from "../../core/payload-text.ts";
import { isId } from "../../http/actions/origins.ts";
import { BODY_DEPTH_MAX, isTooDeep } from "../../http/samples/body-depth.ts";
import { isLasting } from "../../http/samples/lasting-resources.ts";
import { type Leaf, leavesIn, nameAt, operationName } from "../../http/samples/sample.ts";
import { AMOUNT, FUNDS, MONEY } from "../../model/text/amounts.ts";
import { UUID_CHARACTERS } from "../../model/text/ids.ts";
import { literal } from "../../service/openapi/document.ts";
import { exampleOf, type Field, fieldsOf, keyword, sampleOf } from "../../service/openapi/schema.ts";
import { type Stage, UNIQUE } from "../requests/plan.ts";
import type { Write } from "./operations.ts";

/**
 * Realistic values by field name. A schema without examples gives "string", which few services accept in these fields.
 */
const LIKELY_TEXTS: readonly (readonly [name: RegExp, values: readonly string[]])[] = [
  [/currency/i, ["usd", "USD"]],
  [/country/i, ["US", "us"]],
  [/mail/i, [`${UNIQUE}@example.com`]],
  [/ur[li]$/i, ["https://example.com/"]],
  [/phone/i, ["+15555550100"]],
];
/** Values to try for a field with a `pattern`, which the sampler ignores. */
const USUAL_FORMS = ["ABC", "ABC-123", "1", "1234", "12345", "12345678", "123456789", "+15555550100"];
const MATCHED_CHARACTERS_MAX = 16;
/** The length of the shortest text that replaces `UNIQUE`, such as `test1`. */
const SHORTEST_UNIQUE = 5;

/**
 * The first amounts to try. Funds outlast many payments, and a payment many refunds, so that a duplicate is not refused
 * for lack of money.
 */
const AMOUNTS = { funds: 100_000, usual: 100, undone: 10 };
const SENDER = /^(from|source|sender|payer)_/;
const RECEIVER = /^(to|dest[a-z]*|target|receiver|recipient|payee)_/;
const CAPACITY = /capacity|^(total_?)?(seats|tickets)|limit|^max/i;
/** Dates are far ahead, because the sampler's lie in the past, and the journey must stay valid. */
const DAYS = { first: "2040-01-10", last: "2040-01-12" };
const ENDS = /end|until|expir|check_?out|(^|_)to$|due/i;

/** Returns at least one body. */
export function bodiesOf({ type, media }: Write, stage: Stage = "creation"): readonly string[] {
  if (type === null) return [""];
  const example = exampleOf(media);
  const given = example === undefined ? [] : [typeof example === "string" ? example : jsonOf(example)];
  if (!/json|urlencoded|\*/.test(type)) return [literal(given[0] ?? "")];
  const fields = fieldsOf(media["schema"]);
  const [required = "", all = ""] = (["required", "all"] as const).map((which) =>
    jsonOf(sampleOf(media["schema"], which) ?? {}),
  );
  // An account without its optional opening balance could pay for nothing.
  const funded = leavesIn(all)
    .filter(
      ({ pointer, value }) =>
        typeof value === "number" && FUNDS.test(pointer.slice(1)) && pointer.lastIndexOf("/") === 0,
    )
    .reduce((text, { pointer, value }) => withValue(text, pointer, value), required);
  const made = [funded, required, all].flatMap((body) =>
    [0, 1].map((turn) => withLikelyValues(literal(body), fields, turn, stage)),
  );
  const examples = given.filter((text) => parseJson(text) !== undefined && !isTooDeep(text)).map(literal);
  const bodies = [...new Set([...examples, ...made])];
  return [...bodies.filter((body) => body !== "{}"), ...bodies.filter((body) => body === "{}")];
}

/** An example that is nested too deeply for a target file counts as empty. */
function jsonOf(example: unknown): string {
  return isDeeperThan(example, BODY_DEPTH_MAX) ? "{}" : JSON.stringify(example);
}

/** `turn` is the index into the likely values of each field. */
function withLikelyValues(body: string, fields: readonly Field[], turn: number, stage: Stage): string {
  return leavesIn(body).reduce((text, leaf) => {
    const field = fields.find(({ pointer }) => pointer === leaf.pointer) ?? { pointer: leaf.pointer, schema: {} };
    const isFixed = ["enum", "const"].some((name) => keyword(field, name) !== undefined);
    // A default of 0 for a balance or a stock would leave nothing to spend.
    const isGiven =
      leaf.value !== 0 && ["example", "examples", "default"].some((name) => keyword(field, name) !== undefined);
    const value = isFixed || (isGiven && turn === 0) ? undefined : likelyValue(leaf, field, turn, stage);
    return value === undefined ? text : withValue(text, leaf.pointer, value);
  }, body);
}

function likelyValue({ pointer, value }: Leaf, field: Field, turn: number, stage: Stage): unknown {
  const name = nameAt(pointer);
  const ownId = turn === 0 ? likelyId(name) : undefined;
  if (typeof value === "number") return ownId ?? likelyNumber(name, value, field, turn, stage);
  if (typeof value !== "string") return undefined;
  const format = keyword(field, "format");
  const day = ENDS.test(name) ? DAYS.last : DAYS.first;
  if (format === "date" || format === "date-time") return format === "date" ? day : `${day}T10:00:00Z`;
  if (format !== "email" && format !== "password" && !"string".startsWith(value.slice(0, 6))) return undefined;
  if (ownId !== undefined && keyword(field, "pattern") === undefined) return String(ownId);
  if (MONEY.test(name)) return String(likelyNumber(name, 0, field, turn, stage));
  const [, texts = []] = LIKELY_TEXTS.find(([one]) => one.test(format === "email" ? format : name)) ?? [];
  const pattern = keyword(field, "pattern");
  // In an operation, the unique text is as long as a UUID.
  const isFree = !(Number(keyword(field, "maxLength")) < (turn === 0 ? UUID_CHARACTERS : 2 * SHORTEST_UNIQUE));
  const filler = "x".repeat(Math.max(0, Number(keyword(field, "minLength") ?? 0) - SHORTEST_UNIQUE));
  const free = texts.length === 0 && isFree ? [UNIQUE + filler] : texts;
  const fitting = typeof pattern === "string" ? matching(pattern, [...texts, value, ...USUAL_FORMS]) : free;
  return fitting[turn] ?? fitting[0];
}

/** Gives all requests the same account or customer, as their paths do. The receiver of a transfer is another one. */
function likelyId(name: string): number | undefined {
  const snake = operationName(name).replaceAll("-", "_");
  if (!isId(name) || !(isLasting(snake) || RECEIVER.test(snake) || SENDER.test(snake))) return undefined;
  return RECEIVER.test(snake) ? 2 : 1;
}

/** `least` is the sampler's number, which is the lowest that the schema allows. The second turn tries less. */
function likelyNumber(name: string, least: number, field: Field, turn: number, stage: Stage): number {
  const isFunds = FUNDS.test(name) || CAPACITY.test(name) || (stage === "funding" && AMOUNT.test(name));
  const money = stage === "undoing" ? AMOUNTS.undone : AMOUNTS.usual;
  const wanted = isFunds ? [AMOUNTS.funds, 10 * AMOUNTS.usual][turn] : turn === 0 && MONEY.test(name) ? money : 1;
  const below = keyword(field, "exclusiveMaximum");
  const most = typeof below === "number" ? below - 1 : Number(keyword(field, "maximum") ?? Number.POSITIVE_INFINITY);
  return Math.max(least, Math.min(wanted ?? 1, most));
}

/** Returns the texts that match `pattern`. Skips long texts, on which a regular expression could be very slow. */
function matching(pattern: string, texts: readonly string[]): readonly string[] {
  const expression = orElse(() => new RegExp(pattern), null);
  // The pattern uses the regular expression syntax of another language.
  if (expression === null) return texts;
  return texts.filter((text) => text.length <= MATCHED_CHARACTERS_MAX && expression.test(text));
}
