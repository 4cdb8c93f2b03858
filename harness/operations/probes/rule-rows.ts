/** Prepares the rows of a `rules` query for the history: limits their size, and removes secrets and personal data. */
import { isPattern } from "../../core/field.ts";
import { parseJson, stepsOf } from "../../core/json.ts";
import type { RuleRow } from "../../model/run/owner-rules.ts";
import { hashed, withHashesAt } from "../../model/target/personal-data.ts";
import { redacted } from "../../model/target/secrets.ts";
import { isSecretName } from "../../model/text/secret-names.ts";
import type { Row } from "../../service/stores/reading.ts";
import { textOf } from "./probe-rows.ts";

const COLUMNS_MAX = 20;
const VALUE_CHARACTERS_MAX = 200;
const REDACTED = "[redacted]";

/**
 * `fields` is `redact` from the target file. A column counts as personal data if its name matches the end of one of
 * these pointers.
 */
export function ruleRowOf(row: Row, secrets: readonly string[], fields: readonly string[] = []): RuleRow {
  const personal = fields.filter((field) => !isPattern(field)).flatMap(namesOf);
  const shown = (name: string, value: unknown): string | null => {
    if (value === null || value === undefined) return null;
    if (isSecretName(name, false)) return REDACTED;
    const text = textOf(value);
    if (personal.includes(plainName(name))) return hashed(text);
    // Redact before truncating, because a truncated secret cannot be recognised.
    const clean = redacted(withoutSecretFields(withHashesAt(text, fields)), secrets);
    return clean.length > VALUE_CHARACTERS_MAX ? `${clean.slice(0, VALUE_CHARACTERS_MAX)}…` : clean;
  };
  const columns = Object.entries(row).slice(0, COLUMNS_MAX);
  return Object.fromEntries(columns.map(([name, value]) => [redacted(name, secrets), shown(name, value)]));
}

/** For example, returns `cardnumber` and `number` for `/card/number`. */
function namesOf(pointer: string): readonly string[] {
  const steps = stepsOf(pointer).filter((step) => !/^\d+$/.test(step));
  return steps.map((_, index) => plainName(steps.slice(index).join("")));
}

function plainName(name: string): string {
  return name.toLowerCase().replaceAll(/[_\s-]/g, "");
}

/** Redacts secret fields in a column that holds JSON, such as a stored response. */
function withoutSecretFields(text: string): string {
  const document = parseJson(text);
  if (typeof document !== "object" || document === null) return text;
  const clean = JSON.stringify(document, (name, value: unknown) => (isSecretName(name, false) ? REDACTED : value));
  return clean.includes(REDACTED) ? clean : text;
}
