/** The reference of the contract: each promise, and what the published profiles say of it. */
import { promiseFields, promisesOf } from "../../cli/output/promises.ts";
import { contracts } from "../../contracts/list.ts";
import { contractSchema } from "../../model/target/contract.ts";
import { type Form, formOf } from "../../target-file/form.ts";
import { allowedBy, code, sentence, text } from "./markdown.ts";

const INTRODUCTION = `[The guide](../guides/promises.md) has examples. \`undocumented\` means no promise: only harm or a server error fails a run. A response is a
status, or a status with [an error code](promises.md#error-codes-and-final-refusals).`;

export function contractPage(): string {
  const { properties = {} } = formOf(contractSchema);
  const promises = Object.keys(promisesOf(contractSchema.parse(contracts[0])));
  return [
    "# What a contract can promise",
    INTRODUCTION,
    "## The published profiles",
    ...[...new Set(contracts.map(({ asOf }) => asOf))].map(profilesOf),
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
  const meaning = `${sentence(form.description)} Value: ${allowedBy(form)}.`;
  return [`${level} ${code(name)}`, meaning, saidOf(name)].join("\n\n");
}

/** The profiles that say the same are listed together, except the largest group. */
function saidOf(name: string): string {
  const profiles = new Map<string, string[]>();
  for (const contract of contracts) {
    const [, value = ""] = promiseFields(promisesOf(contract)).find(([field]) => field === name) ?? [];
    profiles.set(value, [...(profiles.get(value) ?? []), code(contract.id)]);
  }
  const [usual = ""] = [...profiles].sort(([, one], [, other]) => other.length - one.length)[0] ?? [];
  profiles.delete(usual);
  const lines = [...profiles].map(([value, ids]) => `- ${code(value)}: ${ids.join(", ")}`);
  return [...lines, `- ${code(usual)}: all others`].join("\n");
}

/** The profiles that were read on one day share a list. */
function profilesOf(day: string): string {
  const lines = contracts
    .filter(({ asOf }) => asOf === day)
    .map(
      ({ id, title, source }) =>
        `- ${code(id)}: ${/^https?:/.test(source) ? `[${text(title)}](${source})` : text(title)}`,
    );
  return `As of ${day}:\n\n${lines.join("\n")}`;
}
