/** Converts zod's validation issues into "found …, expected …" messages. Users never see zod's own texts. */
import type { z } from "zod";
import { isMap } from "../../core/json.ts";
import { nearestName, suggestion } from "../../core/nearest-name.ts";
import { valueIn } from "../file-value.ts";
import { found, foundAt, type Mistake } from "../mistake.ts";
import { isDurationKey } from "./durations.ts";
import { type Form, formsAt, namesIn } from "./form.ts";
import { orWords } from "./form-words.ts";
import { outdented } from "./outdented.ts";
import { unknownName } from "./unknown-name.ts";

type Issue = z.core.$ZodIssue;

/** The limit for described mistakes, because each needs a search of the schema. A message lists far fewer. */
const WORDED_MAX = 200;

export function schemaMistakes(issues: readonly Issue[], form: Form, input: unknown): readonly Mistake[] {
  const mistakes: Mistake[] = [];
  for (const mistake of mistakesOfAll(issues, { root: form, forms: [form], base: [], input })) {
    if (mistakes.push(mistake) < WORDED_MAX) continue;
    mistakes.unshift({ path: [], problem: `found ${WORDED_MAX} mistakes, and stopped looking for more` });
    break;
  }
  return mistakes
    .filter((mistake) => !isMisspelt(mistake, mistakes, input))
    .map((mistake) => outdented(mistake, form) ?? mistake);
}

/**
 * Whether a missing key is explained by a misspelled key that is already reported. The mistake is then listed only
 * once.
 */
function isMisspelt({ path, isName }: Mistake, mistakes: readonly Mistake[], input: unknown): boolean {
  if (isName || valueIn(input, path) !== undefined) return false;
  const place = JSON.stringify(path);
  return mistakes.some(
    ({ meant, path: wrong }) => meant !== undefined && JSON.stringify([...wrong.slice(0, -1), meant]) === place,
  );
}

/** The context of a zod issue. Inside a union, an issue's path is relative to that union, whose own path is `base`. */
interface Place {
  readonly root: Form;
  /** The possible schemas of the value at `base`. */
  readonly forms: readonly Form[];
  readonly base: readonly PropertyKey[];
  readonly input: unknown;
}

function* mistakesOfAll(issues: readonly Issue[], place: Place): Iterable<Mistake> {
  for (const issue of issues) yield* mistakesOf(issue, place);
}

function mistakesOf(issue: Issue, place: Place): Iterable<Mistake> {
  const path = [...place.base, ...issue.path];
  const forms = place.forms.flatMap((form) => formsAt(form, issue.path));
  const value = valueIn(place.input, path);
  switch (issue.code) {
    case "unrecognized_keys": {
      const fitting = formsWith(forms, value, new Set(issue.keys));
      return issue.keys.slice(0, WORDED_MAX).map((name) => unknownName([...path, name], fitting, place.root));
    }
    case "invalid_key": {
      const expected = titleOfNames(place, issue.path) ?? issue.issues.map(({ message }) => message).join(" and ");
      return [{ path, isName: true, problem: `found the name ${found(issue.path.at(-1))}, expected ${expected}` }];
    }
    case "invalid_union":
      return mistakesOfUnion(issue.errors, { ...place, forms, base: path }, value);
    default:
      return [
        {
          path,
          problem: `found ${foundAt(path, value)}, expected ${expectation(issue, forms, value)}${hintAt(path, forms, value)}`,
        },
      ];
  }
}

function hintAt(path: readonly PropertyKey[], forms: readonly Form[], value: unknown): string {
  if (typeof value !== "string") return "";
  if (isDurationKey(path.at(-1))) return ", or a time such as 2s";
  const values = forms.flatMap((form) => form.anyOf ?? [form]).flatMap((form) => form.enum ?? form.const ?? []);
  return suggestion(
    value,
    values.filter((one) => typeof one === "string"),
  );
}

function titleOfNames({ forms }: Place, path: readonly PropertyKey[]): string | undefined {
  const maps = forms.flatMap((form) => formsAt(form, path.slice(0, -1))).flatMap((form) => form.anyOf ?? [form]);
  return maps.find(({ propertyNames }) => propertyNames?.title !== undefined)?.propertyNames?.title;
}

/**
 * Reports the mistakes against the union option that fits the value best. If none fits best, one mistake lists all
 * options.
 */
function mistakesOfUnion(errors: readonly (readonly Issue[])[], place: Place, value: unknown): Iterable<Mistake> {
  const options = place.forms.flatMap((form) => form.anyOf ?? []);
  const ranked = errors
    .map((issues, index) => ({ issues, form: options[index] ?? {} }))
    .map(({ issues, form }) => ({ issues, form, distance: distanceFrom(form, issues) }))
    .filter(({ distance }) => Number.isFinite(distance))
    .sort((one, other) => one.distance - other.distance);
  const [nearest, second] = ranked;
  // Choose no option for an empty map, because it would always fit the one with the fewest required keys.
  const isEmpty = isMap(value) && Object.keys(value).length === 0;
  if (nearest === undefined || nearest.distance === second?.distance || isEmpty) {
    const candidates = ranked.length > 0 && !isEmpty ? ranked.map(({ form }) => form) : place.forms;
    const expected = `${orWords(candidates)}${hintAt(place.base, place.forms, value)}`;
    return [{ path: place.base, problem: `found ${foundAt(place.base, value)}, expected ${expected}` }];
  }
  return mistakesOfAll(nearest.issues, { ...place, forms: [nearest.form] });
}

/**
 * Scores how badly a value fits a union option: 1 per issue, and 0.5 per misspelled key. Infinity if the value has the
 * wrong type.
 */
function distanceFrom(form: Form, issues: readonly Issue[]): number {
  if (issues.some(({ code, path }) => path.length === 0 && (code === "invalid_type" || code === "invalid_value"))) {
    return Infinity;
  }
  return issues.reduce((sum, issue) => {
    if (issue.code !== "unrecognized_keys") return sum + 1;
    const misspelt = issue.keys.slice(0, WORDED_MAX).filter((name) => nearestName(name, namesIn(form)) !== undefined);
    return sum + issue.keys.length - misspelt.length / 2;
  }, 0);
}

/** Returns the union options that accept all known keys of a map, or all options if none does. */
function formsWith(forms: readonly Form[], value: unknown, unknown: ReadonlySet<string>): readonly Form[] {
  const options = forms.flatMap((form) => form.anyOf ?? [form]);
  const others = Object.keys(value ?? {}).filter((name) => !unknown.has(name));
  const fitting = options.filter((option) => others.every((name) => namesIn(option).includes(name)));
  return fitting.length > 0 ? fitting : options;
}

function expectation(issue: Issue, forms: readonly Form[], value: unknown): string {
  if (issue.code === "custom" && typeof issue.params?.["expected"] === "string") return issue.params["expected"];
  const [form] = forms;
  // A pattern's message can be used directly, because Idemproof defines it and it describes the expected text.
  if (issue.code === "invalid_format" && forms.every(({ title }) => title === undefined)) {
    const prefix = "prefix" in issue ? JSON.stringify(issue.prefix) : "";
    return issue.format === "regex" ? issue.message : `text that ${issue.format.replaceAll("_", " ")} ${prefix}`;
  }
  const words = forms.length === 0 ? "another value" : orWords(forms);
  const isBare = typeof value === "number" || typeof value === "boolean";
  return form?.type === "string" && isBare && !(value === true && form.title) ? `${words}, in quotes` : words;
}
