/** Builds the reference page for the target file from its schema. */
import { type Form, formOf } from "../../target-file/schema/form.ts";
import { targetFileSchema } from "../../target-file/schema/target-file-schema.ts";
import { KeyTables } from "./key-tables.ts";
import { code, sentence } from "./markdown.ts";

/** These keys have many nested keys, so each gets its own section on the page. */
const SECTIONS = ["start", "callers", "operations", "deliveries", "related", "dependencies"];
/** These keys share a section, because they support the same ways to read rows. */
const QUERIES = ["effects", "totals", "records"];

const INTRODUCTION = `[The guide](../start/targets.md) has an example. A key that ends in \`Ms\` takes [a time](commands.md#times). A pointer is a JSON
pointer such as \`/amount\`, or a [pattern](../start/targets.md#forms-xml-and-other-text). A route is a method and a path, such as
\`GET /health\`. Special characters in a path are percent-encoded.`;

const ABOUT_RULES = `- A rule is one read-only query without placeholders, which must return within 10 s. If it returns a row before the first request, the run stops with an error.
- A row fails the run only if it remains for at least 3 s after all requests and jobs have ended. So \`--bail\` does not stop for a rule.
- A rule must hold whatever clients send. A run also sends one body under two keys, so two rows may rightly have the same \`\${operation}\`.
- Return ids in columns such as \`account_id\`, so that the report can name the requests that caused a row.`;

export function targetFilePage(): string {
  const form = formOf(targetFileSchema);
  const { properties = {} } = form;
  const tables = new KeyTables({ contract: "[a contract](contracts.md)" });
  const plain = Object.entries(properties).filter(([key]) => ![...SECTIONS, ...QUERIES, "rules"].includes(key));
  return [
    "# The keys of a target file",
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
  const keys =
    typeof named === "object" ? ["Each entry has these keys:", tables.of(named, key)] : [tables.of(form, key)];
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
