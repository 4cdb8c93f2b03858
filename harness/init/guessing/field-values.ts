/** Guesses values for a field from its name, and from its type or a validation error if there is one. */
import { operationName } from "../../http/samples/sample.ts";

const UUID = "3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a5";
/** Matches the receiver of a transfer, which needs a different value than the sender. */
const RECEIVER = /^(to|dest\w*|target|receiver|recipient|payee|credit|beneficiary)\b/;
const BY_NAME: readonly (readonly [RegExp, readonly unknown[]])[] = [
  [/currency/, ["usd", "USD", "EUR"]],
  [/amount|price|total|cents|balance/, [1999, "19.99", 100, 1, "1999"]],
  [/quantity|qty|count$/, [1]],
  [/mail/, ["user@example.com"]],
  [/phone|mobile/, ["+15555550100"]],
  [/country/, ["US"]],
  [/payment-?method/, ["pm_card_visa", "card", "CARD"]],
  [/card-?number/, ["4242424242424242"]],
  [/items$|lines$/, [[{}]]],
];
const BY_TYPE: readonly (readonly [RegExp, unknown])[] = [
  [/e-?mail/i, "user@example.com"],
  [/\bur[li]\b/i, "https://example.com/"],
  [/date.?time|instant|timestamp|iso.?8601/i, "2030-01-01T00:00:00Z"],
  [/date\b/i, "2030-01-01"],
  [/\barray\b|\blist\b/i, [{}]],
  [/\bobject\b|dictionary/i, {}],
  [/bool/i, true],
];

/**
 * Returns values to try, the most likely first. `about` is the field's type in the code, or the service's error message
 * about it.
 */
export function valuesFor(field: string, about: string): readonly unknown[] {
  const name = operationName(field);
  const number = RECEIVER.test(name) ? 2 : 1;
  const uuid = `${UUID}${number}`;
  const [, named = /(^|-)id$/.test(name) ? [number, String(number), uuid] : []] =
    BY_NAME.find(([pattern]) => pattern.test(name)) ?? [];
  const typed = BY_TYPE.flatMap(([pattern, value]) => (pattern.test(about) ? [value] : []));
  const isText = /string|char|\bstr\b/i.test(about);
  const isNumber = /\bu?int|integer|long|number|numeric|float|double|decimal/i.test(about);
  const text = number === 1 ? "text" : "other";
  const [, least] =
    /(?:at least|greater than(?: or equal to)?|less than|minimum(?: of| is)?|>=) (\d+)/i.exec(about) ?? [];
  const fitting = [
    ...(/uuid/i.test(about) ? [uuid] : []),
    ...typed,
    ...(isText && !isNumber ? [...named.filter((one) => typeof one !== "object").map(String), text] : []),
    ...(isNumber ? [...named.filter((one) => typeof one === "number"), number] : []),
    ...named,
    text,
    ...(least === undefined
      ? []
      : [isText || /characters/.test(about) ? "1".repeat(Math.min(99, Number(least))) : Number(least) + 1]),
    number,
  ];
  return fitting;
}
