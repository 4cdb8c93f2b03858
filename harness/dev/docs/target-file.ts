/** Builds the reference page for the target file from its schema. */
import { type Form, formOf } from "../../target-file/schema/form.ts";
import { targetFileSchema } from "../../target-file/schema/target-file-schema.ts";
import { KeyTables } from "./key-tables.ts";
import { code, example, sentence } from "./markdown.ts";

/** These keys have many nested keys, so each gets its own section on the page. */
const SECTIONS = ["start", "callers", "operations", "deliveries", "related", "dependencies"];
/** These keys share a section, because they support the same ways to read rows. */
const QUERIES = ["effects", "totals", "records"];

const EXAMPLE = example("npx idemproof run reference --quick --dry-run", "reference: 44 of 89 scenarios, …");

const INTRODUCTION = `\`--dry-run\` checks a target file, such as [this one](../start/gate.md). A key that ends in \`Ms\` takes [a time](commands.md#routes-and-times).
A pointer is a JSON pointer such as \`/amount\`, or [a regular expression](operations.md#forms-xml-and-other-text). Top-level keys that begin with \`x-\` are ignored.`;

const ABOUT_RULES = "A rule must return within 10 s.";

export function targetFilePage(): string {
  const form = formOf(targetFileSchema);
  const { properties = {} } = form;
  const tables = new KeyTables({ contract: "[a contract](contracts.md)" });
  const plain = Object.entries(properties).filter(([key]) => ![...SECTIONS, ...QUERIES, "rules"].includes(key));
  return [
    "# The keys of a target file",
    EXAMPLE,
    INTRODUCTION,
    tables.of({ ...form, properties: Object.fromEntries(plain) }),
    ...SECTIONS.flatMap((key) => sectionOf(key, properties[key] ?? {}, tables)),
    `## ${QUERIES.map(code).join(", ")}`,
    QUERIES.map((key) => `- ${code(key)}: ${sentence(properties[key]?.description)}`).join("\n"),
    ...waysToRead(properties["effects"] ?? {}, properties["records"] ?? {}, tables),
    ...rulesSection(properties["rules"] ?? {}, tables),
  ].join("\n\n");
}

function sectionOf(key: string, form: Form, tables: KeyTables): readonly string[] {
  const { additionalProperties: named } = form;
  const keys = typeof named === "object" ? ["Each entry has:", tables.of(named, key)] : [tables.of(form, key)];
  return [`## ${code(key)}`, sentence(form.description), ...keys];
}

function rulesSection({ description, additionalProperties: rule }: Form, tables: KeyTables): readonly string[] {
  const [, long = {}] = (typeof rule === "object" && rule.anyOf) || [];
  return [
    "## `rules`",
    sentence(description),
    "Each entry is a query, or a map with these keys:",
    tables.of(long),
    ABOUT_RULES,
  ];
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
