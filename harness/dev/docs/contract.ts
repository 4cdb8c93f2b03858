/**
 * Builds the reference page for contracts. It lists each setting, with its value in the `neutral` and `strict`
 * profiles.
 */
import { promiseFields, promisesOf } from "../../cli/output/promises.ts";
import { contracts } from "../../model/contracts/list.ts";
import { contractSchema } from "../../model/target/contract.ts";
import { type Form, formOf } from "../../target-file/schema/form.ts";
import { allowedBy, code, example, table, text } from "./markdown.ts";

const EXAMPLE = example(
  "npx idemproof list contracts",
  "  ietf-07             IETF draft, …",
  "    key.missing                [400]",
);

const INTRODUCTION = `A contract lists what an API promises about its idempotency keys. Name a built-in contract in the target file, as in \`contract: ietf-07\`. Or write your own promises. They extend \`neutral\`, which judges only harm, unless you name another contract:

\`\`\`yaml
contract:
  extends: neutral
  replay: { marker: { header: Idempotent-Replayed, value: "true" } }
  levels: { replay-is-marked: must } # without this line, a missing header is only advice
\`\`\`

\`undocumented\` means no promise, so only a server error or harm, such as a duplicate effect, fails a run. Write a response as a status, or as a status with [an error code](operations.md#errors-and-stuck-keys).`;

/** `neutral` is the default, and `strict` makes every promise. */
const USUAL_PROFILES = ["neutral", "strict"];

export function contractPage(): string {
  const { properties = {} } = formOf(contractSchema);
  const promises = Object.keys(promisesOf(contractSchema.parse(contracts[0])));
  return [
    "# What a contract can promise",
    EXAMPLE,
    INTRODUCTION,
    table(
      ["key", "value", "meaning", ...USUAL_PROFILES.map(code)],
      promises.flatMap((name) => rowsOf(name, properties[name] ?? {})),
    ),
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
