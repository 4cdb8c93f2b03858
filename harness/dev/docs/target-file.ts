/** The reference of the target file, made from its schema. */
import { type Form, formOf } from "../../target-file/schema/form.ts";
import { targetFileSchema } from "../../target-file/schema/target-file-schema.ts";
import { KeyTables } from "./key-tables.ts";
import { code, sentence } from "./markdown.ts";

/** These keys hold so much that each has a section of its own. */
const SECTIONS = ["start", "callers", "operations", "deliveries", "related", "dependencies"];
/** These share a section, because their rows are read in the same ways. */
const QUERIES = ["effects", "totals", "records"];

const INTRODUCTION = `[The guide](../start/targets.md) has an example. A key that ends in \`Ms\` takes [a time](commands.md#times). A pointer is a JSON
pointer such as \`/amount\`, or a [pattern](../start/targets.md#forms-xml-and-other-text). A route is a method and a path, such as
\`GET /health\`. Special characters in a path are percent-encoded.`;

const ABOUT_RULES = `- **A rule is one query that only reads.** It has 10 s, and no placeholders. One that fails or returns a row before the first
  request is a mistake in the file (exit code 2). One that cannot be read later makes the run inconclusive.
- **A row counts if it outlasts all work.** Idemproof reads the rules after every scenario, every few seconds of a load, and when the
  clients and jobs have ended. A row must then stay for 3 s more, or longer after faults and with slow workers. So a rule may be untrue
  between two commits, a row that goes away is only a note, and \`--bail\` does not stop for a rule. A row is inconclusive if a fault
  met a client that then gave up.
- **A rule must hold whatever clients send.** A run also sends one body under two keys, and retries after a key has expired. So forbid two
  rows with one \`\${operation}\` only if your service refuses the second. \`effects\` counts the rows of each key.
- **Each row is reported once**, with the requests whose unique value, key, or id it has, or else with those after which it turned up. So
  return ids, under names such as \`account_id\`, and give no two columns one name.
- **Reports show five rows.** They hide secrets, columns such as \`api_key\`, and columns that are named like a pointer of \`redact\`.`;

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
  const keys = typeof named === "object" ? ["Under each name:", tables.of(named, key)] : [tables.of(form, key)];
  return [`## ${code(key)}`, sentence(form.description), ...keys];
}

function rulesSection({ description, additionalProperties: rule }: Form, tables: KeyTables): readonly string[] {
  const [, long = {}] = (typeof rule === "object" && rule.anyOf) || [];
  return ["## `rules`", sentence(description), "Under each name stands the query, or:", tables.of(long), ABOUT_RULES];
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
