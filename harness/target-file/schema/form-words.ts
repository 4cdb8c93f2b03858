/** Describes a form for the "expected …" part of an error message. */
import { type Form, isList } from "./form.ts";

export function orWords(forms: readonly Form[]): string {
  return [...new Set(forms.map(inWords))].join(", or ");
}

function inWords(form: Form): string {
  if (form.title !== undefined) return form.title;
  if (form.anyOf) return orWords(form.anyOf);
  if ("const" in form) return JSON.stringify(form.const);
  if (form.enum) return form.enum.map((value) => JSON.stringify(value)).join(" or ");
  switch (form.type) {
    case "array":
      return listInWords(form);
    case "object":
      return mapInWords(form);
    case "string":
      return "text";
    case "boolean":
      return "true or false";
    case "integer":
    case "number":
      return numberInWords(form);
    default:
      return form.type ?? "a value";
  }
}

function listInWords({ items, minItems = 0 }: Form): string {
  if (items === undefined) return "a list";
  if (isList(items)) return `a list of ${items.length}`;
  return `a list${minItems > 0 ? ` of at least ${minItems}` : ""}, each element ${inWords(items)}`;
}

function mapInWords({ properties, required = [] }: Form): string {
  if (required.length > 0) return `a map with ${andWords(required)}`;
  return properties === undefined ? "a map" : `a map with any of ${Object.keys(properties).join(", ")}`;
}

function andWords(names: readonly string[]): string {
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

function numberInWords({ type, minimum = Number.MIN_SAFE_INTEGER, maximum = Number.MAX_SAFE_INTEGER }: Form): string {
  const what = type === "integer" ? "a whole number" : "a number";
  const hasLeast = minimum > Number.MIN_SAFE_INTEGER;
  const hasMost = maximum < Number.MAX_SAFE_INTEGER;
  if (hasLeast && hasMost) return `${what} from ${minimum} to ${maximum}`;
  return hasLeast ? `${what}, at least ${minimum}` : hasMost ? `${what}, at most ${maximum}` : what;
}
