/**
 * Builds the reference page for contracts. It lists each setting, with its value in the `neutral` and `strict`
 * profiles.
 */
import { promiseFields, promisesOf } from "../../cli/output/promises.ts";
import { contracts } from "../../contracts/list.ts";
import { contractSchema } from "../../model/target/contract.ts";
import { type Form, formOf } from "../../target-file/schema/form.ts";
import { allowedBy, code, table, text } from "./markdown.ts";

const INTRODUCTION = `[The guide](../guides/promises.md) has examples. \`undocumented\` means no promise: only harm or a server error fails a run. A response is a
status, or a status with [an error code](operations.md#error-codes-and-final-refusals).`;

/** `init` starts from `neutral`. A target file without a contract gets `strict`. */
const USUAL_PROFILES = ["neutral", "strict"];

export function contractPage(): string {
  const { properties = {} } = formOf(contractSchema);
  const promises = Object.keys(promisesOf(contractSchema.parse(contracts[0])));
  return [
    "# What a contract can promise",
    INTRODUCTION,
    table(
      ["key", "value", "meaning", ...USUAL_PROFILES.map(code)],
      promises.flatMap((name) => rowsOf(name, properties[name] ?? {})),
    ),
    "## The published profiles",
    "`npx idemproof list contracts` prints the promises of each.",
    ...[...new Set(contracts.map(({ asOf }) => asOf))].map(profilesOf),
  ].join("\n\n");
}

/** Returns the table rows for one promise, or for a group of promises. */
function rowsOf(name: string, form: Form): readonly (readonly string[])[] {
  const fields = Object.entries(form.properties ?? {});
  const values = USUAL_PROFILES.map((id) => valueIn(id, name));
  const row = [code(name), fields.length > 0 ? "a map" : allowedBy(form), text(form.description ?? ""), ...values];
  return [row, ...fields.flatMap(([inner, field]) => rowsOf(`${name}.${inner}`, field))];
}

function valueIn(profile: string, name: string): string {
  const fields = contracts.filter(({ id }) => id === profile).flatMap((one) => promiseFields(promisesOf(one)));
  const [, value] = fields.find(([field]) => field === name) ?? [];
  return value === undefined ? "–" : code(value);
}

/** Lists the profiles whose sources were read on `day`. */
function profilesOf(day: string): string {
  const lines = contracts
    .filter(({ asOf }) => asOf === day)
    .map(
      ({ id, title, source }) =>
        `- ${code(id)}: ${/^https?:/.test(source) ? `[${text(title)}](${source})` : text(title)}`,
    );
  return `As of ${day}:\n\n${lines.join("\n")}`;
}
