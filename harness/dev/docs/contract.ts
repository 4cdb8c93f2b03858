/** The reference of the contract: each promise, and what the published profiles say of it. */
import { promiseFields, promisesOf } from "../../cli/output/promises.ts";
import { contracts } from "../../contracts/list.ts";
import { contractSchema } from "../../model/target/contract.ts";
import { type Form, formOf } from "../../target-file/form.ts";
import { allowedBy, code, sentence, table, text } from "./markdown.ts";

const INTRODUCTION = `A contract says what a target promises about its keys. In a target file, \`contract\` names a published profile and the
promises that differ from it:

\`\`\`yaml
contract: { extends: stripe-v1, retentionMs: 20000, inFlight: { retryAfter: required } }
\`\`\`

- **undocumented**: the publisher is silent. Idemproof reports what it sees, and fails the run only for harm.
- **A response** is a status, as in \`[409]\`. Where one status means several things, \`{ status: 409, pointer: /code, value: busy }\`
  is the response with that text at that JSON pointer of its body.`;

export function contractPage(): string {
  const { properties = {} } = formOf(contractSchema);
  const promises = Object.keys(promisesOf(contractSchema.parse(contracts[0])));
  return [
    "# What a contract can promise",
    INTRODUCTION,
    "## The published profiles",
    table(
      ["profile", "publisher", "read on"],
      contracts.map(({ id, title, source, asOf }) => [
        code(id),
        /^https?:/.test(source) ? `[${text(title)}](${source})` : text(title),
        asOf,
      ]),
    ),
    ...promises.map((name) => sectionOf(name, properties[name] ?? {})),
  ].join("\n\n");
}

/** Of one promise, or of a group of them. */
function sectionOf(name: string, form: Form): string {
  const fields = Object.entries(form.properties ?? {});
  if (fields.length === 0) return promiseOf("##", name, form);
  const promises = fields.map(([inner, field]) => promiseOf("###", `${name}.${inner}`, field));
  return [`## ${code(name)}`, sentence(form.description), ...promises].join("\n\n");
}

function promiseOf(level: string, name: string, form: Form): string {
  const values = `Value: ${allowedBy(form)}.`;
  return [`${level} ${code(name)}`, sentence(form.description), values, saidOf(name)].join("\n\n");
}

/** The profiles that say the same are listed together. */
function saidOf(name: string): string {
  const profiles = new Map<string, string[]>();
  for (const contract of contracts) {
    const [, value = ""] = promiseFields(promisesOf(contract)).find(([field]) => field === name) ?? [];
    profiles.set(value, [...(profiles.get(value) ?? []), code(contract.id)]);
  }
  const rows = [...profiles].map(([value, ids]) => [code(value), ids.join(", ")]);
  return table(["value", "profiles"], rows);
}
