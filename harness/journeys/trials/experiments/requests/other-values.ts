/**
 * Suggests other values for a request field.
 * The caller must send each one to learn whether it is valid and changes the effect.
 */
import { DAY_MS } from "../../../../core/duration.ts";
import { snakeCased } from "../../../../core/snake-cased.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { SourceText } from "../../../../model/target/target.ts";
import { startsWithDate } from "../../../../model/text/dates.ts";

/** Limits the candidates from each source of values, so that one long list does not crowd out the others. */
const VALUES_MAX = 3;
/** How far from a value in the source code to look for other members of its enum. */
const NEAR_CHARACTERS = 120;
const PLACES_MAX = 20;
const NEXT = "01234567890abcdefaghijklmnopqrstuvwxyzgABCDEFAGHIJKLMNOPQRSTUVWXYZG";
/** Well-known codes, such as currencies, each with the form of a value that may be such a code. */
const CODES: readonly (readonly [RegExp, string])[] = [
  [/^[a-z]{3}$/i, "USD EUR GBP CAD JPY CHF AUD INR BRL"],
  [/^[a-z]{3}$/i, "USA DEU GBR FRA"],
  [/^\d{3}$/, "840 978 826"],
  [/^[a-z]{2}$/i, "DE FR US EN GB ES CA"],
  [/^[a-z]{2}-[a-z]{2}$/i, "en-US de-DE en-GB"],
  [/^(UTC|[A-Z][a-z]+\/[A-Z][\w/-]+)$/, "UTC Europe/Berlin America/New_York"],
  [/^[A-Z]{2}\d\d[A-Z\d ]{11,}$/, "DE89370400440532013000 GB82WEST12345698765432"],
  [/^[\d ]{15,19}$/, "4242424242424242 5555555555554444 4111111111111111"],
];

export interface ValueSources {
  /** The values that recorded requests send in fields of the same name. */
  readonly sent: readonly unknown[];
  /** The values of other rows in the database columns that contain the recorded value. */
  readonly stored: readonly string[];
  /** The response to an invalid value, which often lists the valid ones. */
  readonly refusal: string;
  readonly texts: readonly SourceText[];
}

/** Returns the simplest different value: the next number, the opposite boolean, or the text with one character changed. */
export function nextValue(value: unknown): unknown {
  return typeof value === "number" ? value + 1 : typeof value === "boolean" ? !value : nudged(String(value));
}

/** Increments the last letter or digit, so that the text keeps its format: `order-17` becomes `order-18`. */
export function nudged(text: string): string {
  return text.replace(/[a-z\d](?=[^a-z\d]*$)/i, (last) => NEXT.charAt(NEXT.indexOf(last) + 1));
}

/** Lists more candidate values for a field, taken from the sources in rotation. Each has the type of the recorded value. */
export function otherValues(name: string, value: unknown, { sent, stored, refusal, texts }: ValueSources): unknown[] {
  if (typeof value === "boolean") return [];
  const text = String(value);
  const tried = [text, String(nextValue(value))].map((one) => one.toLowerCase());
  const isNew = (one: string) => !tried.includes(one.toLowerCase()) && isNumeric(one) === isNumeric(text);
  const listed = (some: readonly string[]) =>
    listedWith(text, some).filter((one) => one.toLowerCase() !== leafOf(name));
  const codes = codesLike(text);
  const lists = [
    sent.map(String),
    listed([refusal.replaceAll("\\", "")]),
    codes.known,
    stored,
    listed(texts.map((one) => one.text)),
    computedFrom(text),
    codes.alike,
  ].map((all) => [...new Set(all)].filter(isNew));
  const inTurns = Array.from({ length: VALUES_MAX }, (_, turn) => lists.flatMap((list) => list[turn] ?? [])).flat();
  return [...new Set(inTurns)].map((one) => (typeof value === "number" ? Number(one) : one));
}

/** Returns the last name in a field's path, in snake case: `sku` for `lineItems/0/sku`. */
export function leafOf(name: string): string {
  return snakeCased(name.split(/[/[\]]/).findLast((part) => /\D/.test(part)) ?? name);
}

/** The lists that have the value, or else one code of each list with its form in turn. */
function codesLike(value: string): { readonly known: readonly string[]; readonly alike: readonly string[] } {
  const lists = CODES.filter(([form]) => form.test(value)).map(([, list]) =>
    list.split(" ").map((code) => inCaseOf(value, code)),
  );
  const known = lists.filter((codes) => codes.includes(value)).flat();
  const alike = Array.from({ length: VALUES_MAX }, (_, turn) => lists.flatMap((codes) => codes[turn] ?? [])).flat();
  return { known, alike: known.length > 0 ? [] : alike };
}

/**
 * Finds the words that these texts list next to `value`, as in an array, an enum, a check constraint,
 * or the keys of a map.
 */
function listedWith(value: string, texts: readonly string[]): readonly string[] {
  if (!/^[a-z][\w.-]{0,39}$/i.test(value)) return [];
  const pattern = new RegExp(`(?<![\\w.-])${value.replaceAll(".", "\\.")}(?![\\w-])`, "gi");
  const places = texts.flatMap((text) => [...text.matchAll(pattern)]).slice(0, PLACES_MAX);
  const ranked = places.flatMap(({ 0: own, index, input }) => {
    const from = Math.max(0, index - NEAR_CHARACTERS);
    const form = punctuationAfter(input, index, own);
    return [...input.slice(from, index + NEAR_CHARACTERS).matchAll(/(?<![\w-])[a-z][\w-]*/gi)].flatMap((match) => {
      const [word, at] = [match[0], from + match.index];
      if (at === index || punctuationAfter(input, at, word) !== form) return [];
      const between = at < index ? input.slice(at + word.length, index) : input.slice(index + own.length, at);
      const isInList = /^["'`\s]*([,|-]|or)["'`:\s]*$/.test(between);
      if (!isInList && form === "") return [];
      const isNextLine = between.split("\n").length === 2 && /(^|\n)\W*$/.test(input.slice(from, at));
      return {
        word: own === value ? word : inCaseOf(value, word),
        rank: isInList ? 0 : isNextLine ? 1 : between.length,
      };
    });
  });
  return ranked.sort((one, other) => one.rank - other.rank).map(({ word }) => word);
}

/** Returns the closing quote and the colon that follow a word, if any. Items of one list have the same punctuation. */
function punctuationAfter(text: string, at: number, word: string): string {
  const [form = ""] = /^["'`]?:?/.exec(text.slice(at + word.length, at + word.length + 2)) ?? [];
  return /^["'`]/.test(form) && text[at - 1] !== form[0] ? "" : form;
}

function computedFrom(value: string): readonly string[] {
  if (isNumeric(value)) {
    const numbers = [Number(value) - 1, Number(value) * 2, Number(value) / 2];
    return numbers.map((one) => one.toFixed(Math.min(value.split(".")[1]?.length ?? 0, 20)));
  }
  const day = startsWithDate(value) ? Date.parse(value.slice(0, 10)) : Number.NaN;
  if (!Number.isNaN(day))
    return [1, -1].map((days) => new Date(day + days * DAY_MS).toISOString().slice(0, 10) + value.slice(10));
  return value.includes("@") || nudged(value) === value ? [`x${value}`] : [];
}

function inCaseOf(model: string, word: string): string {
  if (model === model.toLowerCase()) return word.toLowerCase();
  return model === model.toUpperCase() && !word.includes("/") ? word.toUpperCase() : word;
}
