/** The reference of the target file, made from its schema. */
import { type Form, formOf, isList } from "../../target-file/form.ts";
import { targetFileSchema } from "../../target-file/target-file-schema.ts";
import { allowedBy, code, sentence, table, text } from "./markdown.ts";

/** These keys hold so much that each has a section of its own. */
const SECTIONS = [
  "start",
  "callers",
  "operations",
  "deliveries",
  "related",
  "dependencies",
  "effects",
  "totals",
  "records",
];
export const HEAD = ["key", "value", "default", "meaning"];

export function targetFilePage(): string {
  const form = formOf(targetFileSchema);
  const links = {
    contract: "[a contract](contracts.md)",
    ...Object.fromEntries(SECTIONS.map((key) => [key, `[a map](#${key})`])),
  };
  return [
    "# The keys of a target file",
    "[The guide to targets](../start/targets.md) has an example, and says how the keys work together. A key that ends in `Ms` takes milliseconds, or a time such as `2s`, `5m`, or `24h`.",
    table(HEAD, rowsOf(form, "", links)),
    ...SECTIONS.map((key) => sectionOf(key, form.properties?.[key] ?? {})),
  ].join("\n\n");
}

function sectionOf(key: string, form: Form): string {
  return [`## ${code(key)}`, sentence(form.description), ...tablesOf(form)].join("\n\n");
}

function tablesOf(form: Form): readonly string[] {
  const { anyOf, additionalProperties: named } = form;
  // The ground truth can be read in two ways. Their required keys tell them apart.
  if (anyOf) return anyOf.flatMap((way) => [`With ${(way.required ?? []).map(code).join(" and ")}:`, ...tablesOf(way)]);
  if (typeof named === "object") return ["Under each name:", ...tablesOf(named)];
  return [table(HEAD, rowsOf(form))];
}

type Row = readonly string[];

/** `links`: the text that replaces a key's own rows, by its name. */
export function rowsOf(form: Form, path = "", links: Readonly<Record<string, string>> = {}): readonly Row[] {
  const { properties = {}, required = [] } = form;
  return Object.entries(properties).flatMap(([name, inner]): readonly Row[] => {
    const preset = inner.default === undefined ? "" : code(JSON.stringify(inner.default));
    const row = (value: string): Row => {
      return [code(path + name), value, required.includes(name) ? "required" : preset, text(inner.description ?? "")];
    };
    const link = links[name];
    const element = elementOf(inner);
    if (link !== undefined) return [row(link)];
    if (isMap(inner)) return [row("a map"), ...rowsOf(inner, `${path}${name}.`)];
    if (isMap(element)) return [row("a list of maps"), ...rowsOf(element, `${path}${name}[].`)];
    const named = inner.additionalProperties;
    const under = typeof named === "object" && isMap(named) ? rowsOf(named, `${path}${name}.<name>.`) : [];
    return [row(allowedBy(inner)), ...under];
  });
}

function isMap({ title, properties }: Form): boolean {
  return title === undefined && properties !== undefined;
}

function elementOf({ title, items = {} }: Form): Form {
  return title === undefined && !isList(items) ? items : {};
}
