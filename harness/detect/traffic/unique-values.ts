/** The values of a request that a service may accept only once, and other values for them. */
import { randomInt, randomUUID } from "node:crypto";
import type { Sample } from "../sample.ts";
import { isId } from "./links.ts";
import { isSecretSlot } from "./secrets.ts";
import { slotsOf, withSlots } from "./slots.ts";

/** What takes the place of each value. */
export type Texts = ReadonlyMap<string, string>;

export const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const UNIQUE_NAME = /mail|name|phone|mobile|login|user|sku|title|label|nonce/i;
/** A currency, a constant, a date, an amount, or a placeholder. */
const FIXED = /^[A-Z_]+$|^\d{4}-\d\d-\d\d|^[\d.]{0,6}$|\$\{/;

export function uniqueValuesOf(request: Sample): readonly string[] {
  const slots = slotsOf(request).filter(
    (slot) => slot.kind === "field" && !isSecretSlot(slot) && !FIXED.test(slot.value),
  );
  const likely = slots.filter(({ name, value }) => UNIQUE_NAME.test(name) || isId(name) || /@|\d{4}/.test(value));
  return [...new Set(likely.map(({ value }) => value))];
}

/** New values of the same form. */
export function variantsOf(values: readonly string[]): Texts {
  return new Map(values.map((value) => [value, variantOf(value)]));
}

/** `placeholder`: such as `${operation}`. An e-mail address stays one. */
export function marksOf(values: readonly string[], placeholder: string): Texts {
  return new Map(values.map((value) => [value, value.includes("@") ? `${placeholder}@example.com` : placeholder]));
}

export function withTexts(request: Sample, texts: Texts): Sample {
  return withSlots(request, ({ value }) => texts.get(value));
}

function variantOf(value: string): string {
  if (UUID.test(value)) return randomUUID();
  if (/\d{4}$/.test(value)) return value.slice(0, -4) + randomInt(1000, 10_000);
  const letters = Array.from({ length: 4 }, () => String.fromCharCode(randomInt(97, 123))).join("");
  return value.replace(/@|$/, (end) => letters + end);
}
