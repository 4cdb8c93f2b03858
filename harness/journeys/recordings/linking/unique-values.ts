/** Finds the request values that a service may accept only once, and generates replacements for them. */

import { randomInt, randomUUID } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { isId } from "../../../http/actions/origins.ts";
import { type Slot, slotsOf, withSlots } from "../../../http/actions/slots.ts";
import { leavesIn, type Sample } from "../../../http/samples/sample.ts";
import { AMOUNT } from "../../../model/text/amounts.ts";
import { isUuid } from "../../../model/text/ids.ts";
import { isSecretSlot } from "./secrets.ts";

/** Maps each value to its replacement. */
export type Texts = ReadonlyMap<string, string>;

const UNIQUE_NAME = /mail|name|phone|mobile|login|user|sku|title|label|nonce/i;
const SHORT = /^\d{1,6}$/;
/** Matches values that are never replaced: a currency, a constant, a date, an amount, or a placeholder. */
const FIXED = /^[A-Z_]+$|^\d{4}-\d\d-\d\d|^[\d.]{0,6}$|\$\{/;

export function uniqueValuesOf(request: Sample): readonly string[] {
  const isLikely = ({ name, value }: Slot): boolean => UNIQUE_NAME.test(name) || isId(name) || /@|\d{4}/.test(value);
  return valuesIn(textFieldsOf(request).filter(isLikely));
}

/** Groups the text values of the body by field name. The entries of a list form one group. */
export function textsByField(request: Sample): readonly (readonly string[])[] {
  return [...grouped(textFieldsOf(request), ({ name }) => name).values()].map(valuesIn);
}

function textFieldsOf(request: Sample): readonly Slot[] {
  return slotsOf(request).filter((slot) => slot.kind === "field" && !isSecretSlot(slot) && !FIXED.test(slot.value));
}

function valuesIn(slots: readonly Slot[]): readonly string[] {
  return [...new Set(slots.map(({ value }) => value))];
}

/** The ids in the body that are short numbers. Only sending the request shows whether the client chose such an id. */
export function shortIdsOf(request: Sample): readonly string[] {
  const ids = slotsOf(request).filter(({ kind, name, value }) => kind === "field" && isId(name) && SHORT.test(value));
  return ids.map(({ value }) => value);
}

/** Maps each value to a new random value with the same format. */
export function variantsOf(values: readonly string[]): Texts {
  return new Map(values.map((value) => [value, variantOf(value)]));
}

/**
 * Maps the values to `placeholder`, such as `${operation}`. List entries stay distinct, and an e-mail address stays a
 * valid address.
 */
export function marksOf({ body }: Sample, values: readonly string[], placeholder: string): Texts {
  const leaves = leavesIn(body);
  const fields = values.map((value) => leaves.find((one) => one.value === value)?.pointer.replaceAll(/\/\d+\b/g, ""));
  const markOf = (value: string, index: number): string => {
    const earlier = fields.slice(0, index).filter((one) => one !== undefined && one === fields[index]).length;
    return `${placeholder}${earlier === 0 ? "" : `-${earlier + 1}`}${value.includes("@") ? "@example.com" : ""}`;
  };
  return new Map(values.map((value, index) => [value, markOf(value, index)]));
}

export function withTexts(request: Sample, texts: Texts): Sample {
  return withSlots(request, (slot) => (mayName(slot) ? texts.get(slot.value) : undefined));
}

/** Whether the slot's value may be an id. An amount is excluded, because it may equal a short id by chance. */
export function mayName({ kind, name, value }: Slot): boolean {
  return !SHORT.test(value) || kind === "path" || !AMOUNT.test(name);
}

function variantOf(value: string): string {
  if (isUuid(value)) return randomUUID();
  if (SHORT.test(value)) return String(randomInt(100_000, 1_000_000));
  if (/\d{4}$/.test(value)) return value.slice(0, -4) + randomInt(1000, 10_000);
  const letters = Array.from({ length: 4 }, () => String.fromCharCode(randomInt(97, 123))).join("");
  return value.replace(/@|$/, (end) => letters + end);
}
