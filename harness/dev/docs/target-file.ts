/** The reference of the target file, made from its schema. */
import { type Form, formOf } from "../../target-file/form.ts";
import { targetFileSchema } from "../../target-file/target-file-schema.ts";
import { KeyTables } from "./key-tables.ts";
import { code, sentence } from "./markdown.ts";

/** These keys hold so much that each has a section of its own. */
const SECTIONS = ["start", "callers", "operations", "deliveries", "related", "dependencies"];
/** These share a section, because their rows are read in the same ways. */
const QUERIES = ["effects", "totals", "records"];

const INTRODUCTION = `[The guide](../start/targets.md) has an example. A key that ends in \`Ms\` takes [a time](commands.md#times). A pointer is a JSON
pointer such as \`/amount\`, or a [pattern](../start/targets.md#forms-xml-and-other-text). A route is a method and a path, such as
\`GET /health\`. Special characters in a path are percent-encoded.`;

export function targetFilePage(): string {
  const form = formOf(targetFileSchema);
  const { properties = {} } = form;
  const tables = new KeyTables({ contract: "[a contract](contracts.md)" });
  const plain = Object.entries(properties).filter(([key]) => ![...SECTIONS, ...QUERIES].includes(key));
  return [
    "# The keys of a target file",
    INTRODUCTION,
    tables.of({ ...form, properties: Object.fromEntries(plain) }),
    ...SECTIONS.flatMap((key) => sectionOf(key, properties[key] ?? {}, tables)),
    `## ${QUERIES.map(code).join(", ")}`,
    QUERIES.map((key) => `- ${code(key)}: ${sentence(properties[key]?.description)}`).join("\n"),
    ...waysToRead(properties["effects"] ?? {}, properties["records"] ?? {}, tables),
  ].join("\n\n");
}

function sectionOf(key: string, form: Form, tables: KeyTables): readonly string[] {
  const { additionalProperties: named } = form;
  const keys = typeof named === "object" ? ["Under each name:", tables.of(named, key)] : [tables.of(form, key)];
  return [`## ${code(key)}`, sentence(form.description), ...keys];
}

function waysToRead({ anyOf: ways = [] }: Form, { anyOf: waysOfRecords = [] }: Form, tables: KeyTables): string[] {
  const shared = ways.flatMap(({ properties = {} }) => Object.keys(properties));
  const further = waysOfRecords
    .flatMap(({ properties = {} }) => Object.entries(properties))
    .filter(([key]) => !shared.includes(key));
  return [
    ...ways.flatMap((way) => [`With ${code(way.required?.[0] ?? "")}:`, tables.of(way)]),
    "Only for `records`:",
    tables.of({ properties: Object.fromEntries(further) }),
  ];
}
