/**
 * People type `replicas: "2"`, `success: 201`, `method: post`, or `tls: yes`. If the schema rejects a value whose
 * meaning is clear, this module converts it. Bodies and variables accept any value, so they stay unchanged.
 */
import { msWithUnit } from "../../core/duration.ts";
import { isMap } from "../../core/json.ts";
import { isDurationKey } from "./durations.ts";
import { type Form, formsAt, isList } from "./form.ts";

type Scalar = string | number | boolean;

const NUMBER = /^\+?\d+(_\d{3})*(\.\d+)?$/;
const BOOLEAN = /^(?:(true|yes|on)|false|no|off)$/i;
/** Keys to ignore. `$schema` is for editors, and `x-` keys hold YAML anchors, as in a compose file. */
const NOT_FOR_US = /^(\$schema$|x-)/;

export function asMeant(file: unknown, form: Form): unknown {
  if (!isMap(file)) return file;
  return meant(Object.fromEntries(Object.entries(file).filter(([name]) => !NOT_FOR_US.test(name))), [form], "");
}

function meant(value: unknown, forms: readonly Form[], name: PropertyKey): unknown {
  const options = forms.flatMap(optionsOf);
  if (options.length === 0) return value;
  const inner = (one: unknown, key: PropertyKey): unknown =>
    meant(
      one,
      options.flatMap((form) => formsAt(form, [key])),
      key,
    );
  if (Array.isArray(value)) return (name === "env" && variablesIn(value)) || value.map(inner);
  if (isMap(value) && Object.getPrototypeOf(value) === Object.prototype)
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, inner(one, key)]));
  if (!isScalar(value)) return value;
  if (name === "ready" && typeof value === "string") return readyRequest(value);
  return scalarFor(options, value, name) ?? listFor(options, value) ?? value;
}

function optionsOf(form: Form): readonly Form[] {
  return form.anyOf?.flatMap(optionsOf) ?? [form];
}

function isScalar(value: unknown): value is Scalar {
  return ["string", "number", "boolean"].includes(typeof value);
}

/** Converts a list such as `[PORT=3000]` to a map, as a compose file does. */
function variablesIn(list: readonly unknown[]): object | null {
  const pairs = list.map((one) => /^([A-Za-z_][\w.-]*)=(.*)$/s.exec(String(one))?.slice(1));
  return pairs.every((pair) => pair !== undefined) ? Object.fromEntries(pairs) : null;
}

function readyRequest(text: string): string {
  const [, method = "GET", path] = /^(?:([a-z]+)\s+)?(\/\S*)$/i.exec(text) ?? [];
  return path === undefined ? text : `${method.toUpperCase()} ${path}`;
}

function scalarFor(options: readonly Form[], value: Scalar, name: PropertyKey): Scalar | undefined {
  const text = String(value).trim();
  const boolean = BOOLEAN.exec(text);
  const readings = [
    value,
    ...options.flatMap(valuesOf).filter((one) => String(one).toLowerCase() === text.toLowerCase()),
    NUMBER.test(text) ? Number(text.replaceAll("_", "")) : null,
    isDurationKey(name) ? msWithUnit(text) : null,
    boolean && boolean[1] !== undefined,
    // Only `name` is converted to text, because `command: true` and `path: 404` are mistakes.
    name === "name" && typeof value === "number" ? text : null,
  ];
  return readings.filter(isScalar).find((one) => options.some((form) => takes(form, one)));
}

/** Converts `success: 201` and `success: 200, 201` to lists. */
function listFor(options: readonly Form[], value: Scalar): readonly Scalar[] | undefined {
  const items = options.flatMap(({ items }) => (items === undefined || isList(items) ? [] : optionsOf(items)));
  const parts = /^\d+(, ?\d{3})+$/.test(String(value)) ? String(value).split(",") : [value];
  // Do not convert several words, because they could be one item or several.
  if (parts.length === 1 && /[\s,]/.test(String(value))) return undefined;
  const list = parts.map((part) => scalarFor(items, part, ""));
  return list.every((one) => one !== undefined) ? list : undefined;
}

function valuesOf(form: Form): readonly unknown[] {
  return form.enum ?? ("const" in form ? [form.const] : []);
}

/** Checks only the type or the listed values. The schema checks ranges and patterns. */
function takes(form: Form, value: Scalar): boolean {
  if (valuesOf(form).length > 0) return valuesOf(form).includes(value);
  return (
    form.type === undefined || [form.type].flat().some((type) => type.replace("integer", "number") === typeof value)
  );
}
