/**
 * A `Form` is the part of a JSON Schema that error messages need: the valid keys and values, with their descriptions.
 * It comes from zod's JSON Schema, so messages always match the published schema.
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

/** Returns the JSON Schema of the input, before zod applies defaults and conversions. */
export function formOf(schema: z.ZodType): Form {
  const { definitions = {}, ...root } = z.toJSONSchema(schema, { io: "input", target: "draft-7" });
  return withoutReferences(root, definitions as Readonly<Record<string, Form>>) as Form;
}

/**
 * Replaces each `$ref` with the title of its definition. Definitions can be recursive, and error messages need only the
 * title.
 */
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

/** Returns the schemas of the value at a path. A union gives several. */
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

/** Lists the keys that this object schema allows. Empty if it allows any key. */
export function namesIn(form: Form): readonly string[] {
  return [...Object.keys(form.properties ?? {}), ...(form.anyOf ?? []).flatMap(namesIn)];
}

/** Lists the paths in a schema under which the key `name` is valid. `*` stands for a user-chosen key. */
export function placesOf(name: string, form: Form, path: readonly string[] = []): readonly string[] {
  const here = form.properties && Object.hasOwn(form.properties, name) ? [path.join(".")] : [];
  const below = [
    ...Object.entries(form.properties ?? {}).flatMap(([inner, value]) => placesOf(name, value, [...path, inner])),
    ...(form.anyOf ?? []).flatMap((option) => placesOf(name, option, path)),
    ...(typeof form.additionalProperties === "object" ? placesOf(name, form.additionalProperties, [...path, "*"]) : []),
  ];
  return [...new Set([...here, ...below])];
}
