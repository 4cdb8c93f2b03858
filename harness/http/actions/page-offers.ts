/**
 * Finds ids and tokens anywhere in an HTML page or a redirect URL, such as in a link, a form action, an `<option>`, or
 * a script.
 */

import type { Reply } from "./offers.ts";
import { type Offer, valueIn } from "./offers.ts";
import type { Slot } from "./slots.ts";

/** Matches the word and punctuation right before a value, such as `orders/` or `value="`. */
const BEFORE = /(?:(?<![\w-])[a-z_-]{1,24})?[^\w-]{1,5}$/i;
const BEFORE_CHARACTERS_MAX = 40;
/** A value is located by its position only among this many matches. */
const POSITION_MAX = 50;

/** `wanted` holds the values that later requests send for the first time. */
export function pageOffers(recorded: Reply, wanted: readonly Slot[]): readonly Offer[] {
  const page = /^\s*[[{]/.test(recorded.body) ? "" : recorded.body;
  const places = [{ text: recorded.headers["location"] ?? "", header: "location" }, { text: page }];
  return wanted.flatMap((slot) =>
    places.flatMap(({ text, ...place }) => {
      const pattern = patternFor(slot, text);
      const source = { ...place, value: pattern ?? "" };
      const name = slot.kind === "path" ? `${slot.name} id` : slot.name;
      return pattern !== null && valueIn(recorded, source) === slot.value ? { name, value: slot.value, source } : [];
    }),
  );
}

/** Builds a pattern that finds the value by its position among the values that follow the same text. */
function patternFor({ kind, name, value }: Slot, text: string): string | null {
  const isNumber = /^\d+$/.test(value);
  // A short number is searched for together with its path segment, because alone it could mean anything.
  const path = value.length < 8 ? `/${name}/` : "";
  if ((path !== "" && !(isNumber && kind === "path")) || !/^[\w.:+/=~-]+$/.test(value)) return null;
  const found = text.indexOf(path + value);
  const at = found + path.length;
  const [before] = found < 0 ? [] : (BEFORE.exec(text.slice(Math.max(0, at - BEFORE_CHARACTERS_MAX), at)) ?? []);
  if (before === undefined) return null;
  const shape = isNumber ? "\\d+" : /["']$/.test(before) ? "[\\w.:+/=~-]{8,}" : "[\\w.:~-]{8,}";
  const start = before.replaceAll(/[.*+?^${}()|[\]\\]|^\//g, "\\$&");
  const mark = `${start}(?=${shape})`;
  const position = [...text.matchAll(new RegExp(mark, "g"))].findIndex(({ index }) => index + before.length === at) + 1;
  if (position === 0 || position > POSITION_MAX) return null;
  return position === 1 ? `${start}(${shape})` : `^(?:(?:(?!${mark}).)*${mark}){${position}}(${shape})`;
}
