/**
 * The form that a schema expects of a file: the known names and values, and words for them. It is read from the JSON
 * Schema that zod makes, so that messages and the published schema cannot disagree.
 */
import { z } from "zod";

export interface Form {
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly items?: Form | readonly Form[];
  readonly properties?: Readonly<Record<string, Form>>;
  readonly required?: readonly string[];
  readonly propertyNames?: Form;
  readonly additionalProperties?: boolean | Form;
  readonly anyOf?: readonly Form[];
}

/** The form of a file as written, before defaults and conversions. */
export function formOf(schema: z.ZodType): Form {
  const { definitions = {}, ...root } = z.toJSONSchema(schema, { io: "input", target: "draft-7" });
  return withoutReferences(root, definitions as Readonly<Record<string, Form>>) as Form;
}

/** Keeps only the title of a referenced definition: definitions contain themselves, and messages need no more. */
function withoutReferences(value: unknown, definitions: Readonly<Record<string, Form>>): unknown {
  if (Array.isArray(value)) return value.map((inner) => withoutReferences(inner, definitions));
  if (typeof value !== "object" || value === null) return value;
  if ("$ref" in value && typeof value.$ref === "string") {
    const { title } = definitions[value.$ref.split("/").at(-1) ?? ""] ?? {};
    return title === undefined ? {} : { title };
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, withoutReferences(inner, definitions)]),
  );
}

/** The forms that the value at a path may take: several inside a union. */
export function formsAt(form: Form, path: readonly PropertyKey[]): readonly Form[] {
  return path.reduce<readonly Form[]>((forms, name) => forms.flatMap((one) => inside(one, name)), [form]);
}

function inside(form: Form, name: PropertyKey): readonly Form[] {
  if (form.anyOf) return form.anyOf.flatMap((option) => inside(option, name));
  if (typeof name === "number") {
    const { items = [] } = form;
    return isList(items) ? [items[name] ?? []].flat() : [items];
  }
  const known = form.properties?.[String(name)];
  if (known) return [known];
  return typeof form.additionalProperties === "object" ? [form.additionalProperties] : [];
}

export function isList(items: Form | readonly Form[]): items is readonly Form[] {
  return Array.isArray(items);
}

/** The names that a map of this form may have. Empty if it may have any name. */
export function namesIn(form: Form): readonly string[] {
  return [...Object.keys(form.properties ?? {}), ...(form.anyOf ?? []).flatMap(namesIn)];
}

/** Where in a form a name is known, as paths with `*` for names that the author chooses. */
export function placesOf(name: string, form: Form, path: readonly string[] = []): readonly string[] {
  const here = form.properties && Object.hasOwn(form.properties, name) ? [path.join(".")] : [];
  const below = [
    ...Object.entries(form.properties ?? {}).flatMap(([inner, value]) => placesOf(name, value, [...path, inner])),
    ...(form.anyOf ?? []).flatMap((option) => placesOf(name, option, path)),
    ...(typeof form.additionalProperties === "object" ? placesOf(name, form.additionalProperties, [...path, "*"]) : []),
  ];
  return [...new Set([...here, ...below])];
}
