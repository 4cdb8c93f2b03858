/** Other values that a field may accept. Each is only a candidate: a play shows whether it is valid and changes the effect. */
import { isNumeric } from "../../../model/run/state-changes.ts";
import { snakeCased } from "../../../model/target/secret-names.ts";
import type { SourceText } from "../../../model/target/target.ts";

/** From each source, so that a long list does not hide the next source. */
const VALUES_MAX = 3;
/** The members of an enum are this close to each other. */
const NEAR_CHARACTERS = 120;
const PLACES_MAX = 20;
const NEXT = "01234567890abcdefaghijklmnopqrstuvwxyzgABCDEFAGHIJKLMNOPQRSTUVWXYZG";
const DAY_MS = 86_400_000;
/** By the name of a field. A value from a list also selects that list. */
const CODES: readonly (readonly [RegExp, string])[] = [
  [/currency|ccy/, "USD EUR GBP CAD JPY CHF AUD INR BRL"],
  [/currency|ccy/, "840 978 826"],
  [/country/, "US DE GB FR CA"],
  [/country/, "USA DEU GBR FRA"],
  [/lang|locale/, "EN DE FR ES"],
  [/lang|locale/, "en-US de-DE en-GB"],
  [/time_?zone|^tz$/, "UTC Europe/Berlin America/New_York"],
  [/iban/, "DE89370400440532013000 GB82WEST12345698765432"],
  [/card|^pan$/, "4242424242424242 5555555555554444 4111111111111111"],
];

export interface ValueSources {
  /** What other requests of the journey send in a field of this name. */
  readonly sent: readonly unknown[];
  /** What other rows have in the columns that hold this value. */
  readonly stored: readonly string[];
  /** The response to an invalid value, which often lists the valid ones. */
  readonly refusal: string;
  readonly texts: readonly SourceText[];
}

/** The first candidate. It needs no source. */
export function nextValue(value: unknown): unknown {
  return typeof value === "number" ? value + 1 : typeof value === "boolean" ? !value : nudged(String(value));
}

/** The last letter or digit becomes the next of its kind, so that the text keeps its form. */
export function nudged(text: string): string {
  return text.replace(/[a-z\d](?=[^a-z\d]*$)/i, (last) => NEXT.charAt(NEXT.indexOf(last) + 1));
}

/** The further candidates. The sources take turns, and each value has the type of the recorded one. */
export function otherValues(name: string, value: unknown, { sent, stored, refusal, texts }: ValueSources): unknown[] {
  if (typeof value === "boolean") return [];
  const text = String(value);
  const tried = [text, String(nextValue(value))].map((one) => one.toLowerCase());
  const isNew = (one: string) => !tried.includes(one.toLowerCase()) && isNumeric(one) === isNumeric(text);
  const listed = (some: readonly string[]) =>
    listedWith(text, some).filter((one) => one.toLowerCase() !== leafOf(name));
  const lists = [
    sent.map(String),
    listed([refusal.replaceAll("\\", "")]),
    codesLike(name, text),
    stored,
    listed(texts.map((one) => one.text)),
    computedFrom(text),
  ].map((all) => [...new Set(all)].filter(isNew));
  const inTurns = Array.from({ length: VALUES_MAX }, (_, turn) => lists.flatMap((list) => list[turn] ?? [])).flat();
  return [...new Set(inTurns)].map((one) => (typeof value === "number" ? Number(one) : one));
}

/** `sku` for `lineItems/0/sku`. */
export function leafOf(name: string): string {
  return snakeCased(name.split(/[/[\]]/).findLast((part) => /\D/.test(part)) ?? name);
}

function codesLike(name: string, value: string): readonly string[] {
  return CODES.flatMap(([field, list]) => {
    const codes = list.split(" ");
    const isNamed = field.test(snakeCased(name)) && (value.length > 5 || codes[0]?.length === value.length);
    return isNamed || codes.includes(value.toUpperCase()) ? codes.map((code) => inCaseOf(value, code)) : [];
  });
}

/** The words that stand beside the value in the same way: in a list, an enum, a check, or as keys of a map. */
function listedWith(value: string, texts: readonly string[]): readonly string[] {
  if (!/^[a-z][\w.-]{0,39}$/i.test(value)) return [];
  const pattern = new RegExp(`(?<![\\w.-])${value.replaceAll(".", "\\.")}(?![\\w-])`, "gi");
  const places = texts.flatMap((text) => [...text.matchAll(pattern)]).slice(0, PLACES_MAX);
  const ranked = places.flatMap(({ 0: own, index, input }) => {
    const from = Math.max(0, index - NEAR_CHARACTERS);
    const form = formAt(input, index, own);
    return [...input.slice(from, index + NEAR_CHARACTERS).matchAll(/(?<![\w-])[a-z][\w-]*/gi)].flatMap((match) => {
      const [word, at] = [match[0], from + match.index];
      if (at === index || formAt(input, at, word) !== form) return [];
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

/** Its closing quote, and the colon of a key. */
function formAt(text: string, at: number, word: string): string {
  const [form = ""] = /^["'`]?:?/.exec(text.slice(at + word.length, at + word.length + 2)) ?? [];
  return /^["'`]/.test(form) && text[at - 1] !== form[0] ? "" : form;
}

function computedFrom(value: string): readonly string[] {
  if (isNumeric(value)) {
    const numbers = [Number(value) - 1, Number(value) * 2, Number(value) / 2];
    return numbers.map((one) => one.toFixed(Math.min(value.split(".")[1]?.length ?? 0, 20)));
  }
  const day = /^\d{4}-\d\d-\d\d/.test(value) ? Date.parse(value.slice(0, 10)) : Number.NaN;
  if (!Number.isNaN(day))
    return [1, -1].map((days) => new Date(day + days * DAY_MS).toISOString().slice(0, 10) + value.slice(10));
  return value.includes("@") || nudged(value) === value ? [`x${value}`] : [];
}

function inCaseOf(model: string, word: string): string {
  if (model === model.toLowerCase()) return word.toLowerCase();
  return model === model.toUpperCase() && !word.includes("/") ? word.toUpperCase() : word;
}
