/** A validation error in a target file: where it is, what was found, and what was expected. */
import { truncated } from "../core/truncated.ts";
import { withoutEnvironment } from "../model/target/secrets.ts";
import { SECRET_SETTING } from "../model/text/secret-names.ts";

export interface Mistake {
  readonly path: readonly PropertyKey[];
  /** True if the YAML key at `path` is wrong, rather than its value. */
  readonly isName?: boolean;
  /** The message, in the form `found …, expected …`. */
  readonly problem: string;
  /** For an unknown key, the valid key that the author probably meant. */
  readonly meant?: string;
}

/** A mistake on one line: `operations.create-order.success: found 201, expected a list …`. */
export function lineOf({ path, problem }: Mistake): string {
  return path.length === 0
    ? problem
    : `${path.map((name) => truncated(String(name), FOUND_CHARACTERS_MAX)).join(".")}: ${problem}`;
}

const FOUND_CHARACTERS_MAX = 80;
const URL_PASSWORD = /(\/\/[^/:@]*:)[^/]*@/;
const CHARACTER_NAMES: Readonly<Record<string, string>> = {
  "00A0": "a non-breaking space",
  "000A": "a line break",
  "000D": "a line break",
};

/** Formats a value for an error message, and truncates it if it is long. */
export function found(value: unknown): string {
  if (value === undefined) return "nothing";
  if (value === null) return "an empty value (null)";
  const plain = typeof value === "number" ? String(value) : (JSON.stringify(value, withoutSecrets) ?? String(value));
  // Escape a non-breaking space, because it looks like an ordinary space.
  return truncated(plain.replaceAll("\u00a0", "\\u00a0"), FOUND_CHARACTERS_MAX);
}

/** Like `found`, but a value that may be a secret is only described. */
export function foundAt(path: readonly PropertyKey[], value: unknown): string {
  if (!path.some((name) => SECRET_SETTING.test(String(name)))) return found(value);
  if (typeof value === "object" && value !== null) return Array.isArray(value) ? "a list" : "a map";
  return typeof value === "string" && value !== "" ? foundSecret(value) : found(value);
}

/**
 * Describes a secret without showing it. Reports its first unusual character, because a copied token often contains one
 * by mistake.
 */
export function foundSecret(text: string): string {
  const index = text.search(/[^\t\x20-\x7e\xa1-\xff]/);
  if (index < 0) return "a text (not shown: it may be a secret)";
  const code = (text.codePointAt(index) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  return `a text with ${CHARACTER_NAMES[code] ?? "the character"} (U+${code}) at position ${index + 1}`;
}

/** Redacts secrets before escaping and truncation, after which they could not be recognised. */
function withoutSecrets(name: string, value: unknown): unknown {
  if (SECRET_SETTING.test(name)) return "[redacted]";
  return typeof value === "string" ? withoutEnvironment(value).replace(URL_PASSWORD, "$1[redacted]@") : value;
}
