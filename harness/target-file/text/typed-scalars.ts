/**
 * YAML silently misreads some values: `1.10` becomes 1.1, `01234` becomes 1234, and “curly quotes” stay in the text.
 */
import { type Document, isPair, isScalar, type Scalar, visit } from "yaml";

/** The maps whose values are sent as text. */
const TEXT_MAPS = ["env", "headers", "form"];
/**
 * Matches digits after a leading `0` or `+`, such as a postcode or phone number. They stay text, because they are not
 * valid JSON numbers.
 */
const DIGITS_AS_TEXT = /^[0+]\d+$/;
const IN_CURLY_QUOTES = /^[“”„]([^“”„]*)[“”]$|^[‘’‚]([^‘’‚]*)[‘’]$/;

/** Corrects each unquoted value to what its author typed. */
export function keepAsTyped(document: Document): void {
  visit(document, {
    Scalar(key, node, path) {
      if (node.type !== "PLAIN" || node.tag !== undefined) return;
      const names = path.filter(isPair).map((pair) => (isScalar(pair.key) ? String(pair.key.value) : ""));
      // Exclude bodies, which may have their own fields named `env`, `headers`, or `form`.
      const map = key === "value" && !names.includes("body") ? names.at(-2) : undefined;
      node.value = asTyped(node, map ?? "");
    },
  });
}

function asTyped({ value, source = "" }: Scalar, map: string): unknown {
  if (typeof value === "string") return value.replace(IN_CURLY_QUOTES, "$1$2");
  if (map === "headers" && value !== null) return source;
  if (typeof value !== "number") return value;
  const isChanged = String(value) !== source || (Number.isInteger(value) && !Number.isSafeInteger(value));
  return DIGITS_AS_TEXT.test(source) || (TEXT_MAPS.includes(map) && isChanged) ? source : value;
}
