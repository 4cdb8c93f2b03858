/**
 * Builds the request body for a planned payload. An operation's alternative formats and values depend only on the
 * target file.
 */

import { fieldIn, isPattern, withField } from "../../core/field.ts";
import { parseJson, pointerTo } from "../../core/json.ts";
import { onceFor } from "../../core/once-for.ts";
import { inLayout, withValue } from "../../core/payload-text.ts";
import type { Contract } from "./contract.ts";
import { withInvalidLastItem } from "./invalid-item.ts";
import type { Payload, Spelling } from "./operation.ts";
import { repeatsField } from "./payload-form.ts";
import { escapedFor, filledBody, type Values } from "./payload-format.ts";
import { otherValueOf } from "./payload-value.ts";
import { isFreeText, type VariationName, variationsOf, variedValue } from "./payload-variation.ts";
import { valueNamesOf } from "./setup.ts";
import type { TargetOperation, Variation } from "./target.ts";

type JsonObject = Readonly<Record<string, unknown>>;

/** The other ways to format an operation's body that the target should treat as the same request. */
export function spellingsOf(operation: TargetOperation, contract: Contract): readonly Spelling[] {
  const own = operation.equal.map((_, listed) => ({ name: `equal-${listed + 1}`, listed }));
  const body = plainBody(operation);
  // Also tests other formats if the fingerprint is undocumented. The service may then reject them, but must not execute
  // the operation again.
  if (body === null || (contract.fingerprint !== "canonical" && contract.fingerprint !== "undocumented")) return own;
  const spaced = { name: "spaced" };
  // Does not reorder a form with repeated fields, because they form a list whose order matters.
  const canReorder = Object.keys(body).length > 1 && !repeatsField(operation.request.form);
  return canReorder ? [{ name: "reordered" }, spaced, ...own] : [spaced, ...own];
}

/** Lists the `outcome` fields, in which a change makes a different request, that have a second valid value. */
export function changeableFields(operation: TargetOperation): readonly string[] {
  return outcomePointers(operation).filter((field) => otherValue(operation, field) !== undefined);
}

/** Finds the first numeric `outcome` field, and the ratio of its alternative value to its default value. */
export function otherAmountOf(
  operation: TargetOperation,
): { readonly field: string; readonly factor: number } | undefined {
  const factorOf = (field: string): number =>
    Number(String(otherValue(operation, field))) / Number(String(fieldIn(plainText(operation), field)));
  return changeableFields(operation)
    .map((field) => ({ field, factor: factorOf(field) }))
    .find(({ factor }) => Number.isFinite(factor) && factor !== 0 && factor !== 1);
}

export interface FieldVariations {
  /** A JSON pointer or a pattern. */
  readonly field: string;
  readonly names: readonly VariationName[];
}

/** The fields that must be fingerprinted and have look-alike values. */
export function variedFields(operation: TargetOperation): readonly FieldVariations[] {
  return outcomePointers(operation)
    .map((field) => ({ field, names: variationsOf(field, valueToVary(operation, field)) }))
    .filter(({ names }) => names.length > 0);
}

/** JSON pointers of the top-level free-text fields, such as a description. */
export function freeTexts(operation: TargetOperation): readonly string[] {
  return Object.entries(plainBody(operation) ?? {}).flatMap(([name, value]) => {
    const field = pointerTo(name);
    return isFreeText(field, value) ? [field] : [];
  });
}

export function outcomePointers({ outcome }: TargetOperation): readonly string[] {
  return Array.isArray(outcome) ? outcome : Object.keys(outcome);
}

/**
 * The body to send. `reference` replaces every `${operation}`, and `values` fill the placeholders from a user's setup.
 */
export function renderBody(
  operation: TargetOperation,
  payload: Payload,
  reference: string,
  values: Values = {},
): string {
  return filledBody(bodyText(operation, payload), { ...values, operation: reference });
}

function bodyText(operation: TargetOperation, payload: Payload): string {
  const plain = plainText(operation);
  switch (payload.kind) {
    case "original":
      return plain;
    case "spelling": {
      if (payload.listed !== undefined) return listedText(operation, operation.equal[payload.listed]);
      if (payload.name === "reordered") return inLayout(plain, { isReversed: true, indent: "" });
      return `${inLayout(plain, { isReversed: false, indent: "  " })}\n`;
    }
    case "changed":
      if (payload.variation !== undefined) return withVariation(operation, payload.field, payload.variation);
      return withOtherValues(operation, [payload.field]);
    case "other":
      return withOtherValues(operation, fieldsWithoutReference(operation));
    case "invalid":
      return (payload.item && invalidListText(operation)) ?? listedText(operation, operation.invalid);
    case "compensated":
      return Object.keys(operation.compensated ?? {}).length > 0 ? listedText(operation, operation.compensated) : plain;
    case "pair":
      return listedText(operation, operation.different[payload.index]?.[payload.side === "first" ? 0 : 1]);
  }
}

/**
 * Whether the values from `setup` appear only in the path, and `${operation}` only in the body. Requests to two
 * resources can then have equal bodies.
 */
export function canShareText(operation: TargetOperation): boolean {
  const names = valueNamesOf(operation.setup ?? {}).map((name) => `\${${name}}`);
  const [path, body] = [operation.request.path, plainText(operation)];
  const isOnlyIn = (here: string, there: string, some: readonly string[]): boolean =>
    some.some((name) => here.includes(name)) && !some.some((name) => there.includes(name));
  return isOnlyIn(path, body, names) && isOnlyIn(body, path, ["${operation}"]);
}

/** The body with an invalid last item in its list. Null if the body has no list. */
export function invalidListText(operation: TargetOperation): string | null {
  const { invalid } = operation;
  return withInvalidLastItem(plainText(operation), invalid === undefined ? null : listedText(operation, invalid));
}

/** The changeable fields without those that hold the marker. With a changed marker, the effect could not be found. */
function fieldsWithoutReference(operation: TargetOperation): readonly string[] {
  return changeableFields(operation).filter(
    (field) => !String(fieldIn(plainText(operation), field)).includes("${operation}"),
  );
}

/** Returns the default body from the target file as text. Cached, because a benchmark asks for every request. */
export const plainText = onceFor(({ request: { body } }: TargetOperation): string => {
  if (body === undefined) return "";
  return typeof body === "string" ? body : JSON.stringify(body);
});

/** Parses the default body. Returns null if it is not a JSON object. */
function plainBody(operation: TargetOperation): JsonObject | null {
  const body = parseJson(plainText(operation));
  return typeof body === "object" && body !== null && !Array.isArray(body) ? (body as JsonObject) : null;
}

function listedText(operation: TargetOperation, variation: Variation | undefined): string {
  if (variation === undefined) throw new Error("the plan asks for a variation that the target file does not have");
  return variedText(plainText(operation), variation);
}

/**
 * Applies a variation from the target file to the default body. `raw` replaces the whole body, and other entries
 * replace single fields.
 */
export function variedText(plain: string, variation: JsonObject): string {
  if (typeof variation["raw"] === "string") return variation["raw"];
  const text = plain === "" ? "{}" : plain;
  const fieldOf = text.trimStart().startsWith("{") ? pointerTo : (pattern: string) => pattern;
  return Object.entries(variation).reduce((body, [name, value]) => withField(body, fieldOf(name), value), text);
}

function withVariation(operation: TargetOperation, field: string, name: VariationName): string {
  const value = variedValue(valueToVary(operation, field), name);
  if (value === undefined) throw new Error(`the plan asks for ${field} with another ${name}, which it does not have`);
  return withField(plainText(operation), field, value);
}

/**
 * Reads a field's value. In a non-JSON body, digits count as a number, and markup or entities are skipped because a
 * change would break them.
 */
function valueToVary(operation: TargetOperation, field: string): unknown {
  const value = fieldIn(plainText(operation), field);
  if (!isPattern(field) || typeof value !== "string") return value;
  if (/^-?(0|[1-9]\d{0,11})(\.\d+)?$/.test(value)) return Number(value);
  return /[<&%]/.test(value) ? undefined : value;
}

function withOtherValues(operation: TargetOperation, fields: readonly string[]): string {
  return fields.reduce((text, field) => withField(text, field, otherValue(operation, field)), plainText(operation));
}

/** The field's alternative value: from the target file, or else generated. Undefined if there is none. */
function otherValue(operation: TargetOperation, field: string): unknown {
  const { outcome } = operation;
  if (!Array.isArray(outcome)) return (outcome as JsonObject)[field];
  return otherValueOf(field, fieldIn(plainText(operation), field));
}

/** Inserts the idempotency key into the body, at a JSON pointer or a pattern. */
export function withKeyInBody(text: string, pointer: string, key: string): string {
  if (isPattern(pointer)) return withField(text, pointer, escapedFor(text, key));
  const body = parseJson(text);
  if (typeof body !== "object" || body === null) return text;
  // Also fills each `${message}`, because a message can contain its id in several places.
  return withValue(text, pointer, key).replaceAll("${message}", JSON.stringify(key).slice(1, -1));
}
