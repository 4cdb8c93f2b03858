/**
 * Widens a file's JSON Schema to every form that our parser accepts, so that editors flag no correct file. It mirrors
 * `target-file/schema/as-meant.ts` and the steps before it. `schemas.test.ts` compares the schema with the parser.
 */
import { DURATION_UNITS } from "../../core/duration.ts";
import type { Json } from "../../target-file/file-value.ts";
import { isDurationKey } from "../../target-file/schema/durations.ts";
import { type Form, isList } from "../../target-file/schema/form.ts";

const TIME = String.raw`(\d*\.\d+|\d+)\s*(${anyCase(DURATION_UNITS)})`;
const AND = anyCase("and");

/** Strings that the parser converts to another value. The parser, not the schema, checks the range of that value. */
const TEXTS = {
  numberText: text("a number in quotes", String.raw`^\s*\+?\d+(_\d{3})*(\.\d+)?\s*$`),
  trueText: text("yes or on", wordsPattern(["true", "yes", "on"])),
  falseText: text("no or off", wordsPattern(["false", "no", "off"])),
  timeText: text("a time such as 2s", String.raw`^\s*${TIME}((,? ${AND} |, )?\s*${TIME})*\s*$`),
  statusesText: text("numbers with commas", String.raw`^\d+(, ?\d{3})+$`),
  laterText: text("a text with ${env:NAME}, or in curly quotes", String.raw`\$\{env:[^}]+\}|^[“”„‘’‚].*[“”‘’]$`),
};

/** Additional forms that the keys with these names accept. */
const BY_NAME: Readonly<Record<string, Json>> = {
  name: { type: "number" },
  ready: text("a path such as /health", String.raw`^([A-Za-z]+\s+)?/\S*$`),
  env: { type: "array", items: text("NAME=value", String.raw`^[A-Za-z_][\w.-]*=`) },
};

export function asTyped(root: Json): Json {
  const { properties = {}, ...rest } = widened(root, "") as Form;
  const { contract = {} } = properties;
  return {
    ...rest,
    properties: { ...properties, contract: anyOf(contract, [{ type: "string", title: "the id of a contract" }]) },
    // Allow `$schema`, which editors read, and `x-` keys, which hold YAML anchors.
    patternProperties: { "^(\\$schema$|x-)": {} },
    definitions: { ...(root["definitions"] as Json), ...TEXTS },
  };
}

function widened(form: Form, name: string, parent = ""): Form {
  const options = optionsOf(form);
  const others = options.flatMap((one) => [...textsFor(one, name), ...oneItemOf(one)]);
  const own =
    Object.hasOwn(BY_NAME, name) && options.some(({ type }) => type === (name === "env" ? "object" : "string"));
  if (own) others.push(BY_NAME[name] as Json);
  // A header value is sent as written, so it may look like a number or a boolean.
  if (parent === "headers") others.push({ type: ["number", "boolean"] });
  return anyOf(withInner(form, name), others);
}

function withInner(form: Form, name: string): Form {
  const { anyOf: options, properties, additionalProperties: values, items, required } = form;
  const entries = Object.entries(properties ?? {}).map(([key, inner]) => [key, widened(inner, key)]);
  const takesCommand = required?.includes("request") && properties?.["command"] !== undefined;
  return {
    ...form,
    ...(options && { anyOf: options.map((one) => withInner(one, name)) }),
    ...(properties && { properties: Object.fromEntries(entries) }),
    ...(typeof values === "object" && { additionalProperties: widened(values, "", name) }),
    ...(items && { items: isList(items) ? items.map((one) => widened(one, "")) : widened(items, "") }),
    ...(takesCommand && {
      required: required?.filter((key) => key !== "request") ?? [],
      if: { required: ["command"] },
      else: { required: ["request"] },
    }),
  };
}

function textsFor(form: Form, name: string): readonly Json[] {
  const values = form.enum ?? ("const" in form ? [form.const] : null);
  const takes = (...types: readonly string[]): boolean => [form.type].flat().some((type) => types.includes(type ?? ""));
  if (!takes("string", "number", "integer", "boolean")) return [];
  if (takes("string") && values === null) return "pattern" in form || "format" in form ? [use("laterText")] : [];
  const isNumber = takes("number", "integer");
  const words = values?.filter((one) => typeof one === "string") ?? [];
  return [
    ...(words.length > 0 ? [text("the same in another case", wordsPattern(words))] : []),
    ...(isNumber ? [use("numberText")] : []),
    ...(isNumber && isDurationKey(name) ? [use("timeText")] : []),
    ...(takes("boolean") && (values?.includes(true) ?? true) ? [use("trueText")] : []),
    ...(takes("boolean") && (values?.includes(false) ?? true) ? [use("falseText")] : []),
    use("laterText"),
  ];
}

/**
 * Allows a list without brackets, as in `success: 201` and `success: 200, 201`. The parser rejects several words,
 * because they could be one item or several.
 */
function oneItemOf({ items, minItems = 0 }: Form): readonly Json[] {
  if (items === undefined || isList(items)) return [];
  const scalars = optionsOf(items).filter(({ type }) => type !== "object" && type !== "array");
  if (scalars.length === 0) return [];
  const { description: _, ...item } = widened(scalars.length === 1 ? (scalars[0] as Form) : { anyOf: scalars }, "");
  const isOneWord = { not: { type: ["object", "array", "null", "string"], pattern: "[\\s,]" } };
  return [
    ...(minItems > 1 ? [] : [{ title: "one item", allOf: [item, isOneWord] }]),
    ...(scalars.some(({ type }) => type === "integer" || type === "number") ? [use("statusesText")] : []),
  ];
}

/** Adds alternatives to a schema. The description and the default stay outside `anyOf`, where editors look for them. */
function anyOf(form: Form, others: readonly Json[]): Form {
  if (others.length === 0) return form;
  const { description, default: preset, ...own } = form;
  const distinct = new Map(others.map((one) => [JSON.stringify(one), one]));
  const options = Object.keys(own).join() === "anyOf" ? (own.anyOf ?? []) : [own];
  return { ...(description && { description }), default: preset, anyOf: [...options, ...distinct.values()] };
}

function optionsOf(form: Form): readonly Form[] {
  return form.anyOf?.flatMap(optionsOf) ?? [form];
}

function use(name: keyof typeof TEXTS): Json {
  return { $ref: `#/definitions/${name}` };
}

function text(title: string, pattern: string): Json {
  return { title, type: "string", pattern };
}

function wordsPattern(words: readonly string[]): string {
  const escaped = words.map((word) => word.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&"));
  return String.raw`^\s*(${anyCase(escaped.join("|"))})\s*$`;
}

/** Makes a pattern case-insensitive letter by letter, because JSON Schema patterns have no flags. */
function anyCase(pattern: string): string {
  return pattern.replaceAll(/[a-z]/gi, (letter) => `[${letter.toLowerCase()}${letter.toUpperCase()}]`);
}
