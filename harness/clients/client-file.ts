/** Reads client.yaml, and reports every mistake in the same way as for a target file. */

import { dirname, resolve } from "node:path";
import { Failure } from "../core/fail.ts";
import { isMap } from "../core/json.ts";
import { suggestion } from "../core/nearest-name.ts";
import { namesIn } from "../core/placeholder.ts";
import { type ClientFile, clientSchema, type DescribedClient, type Place } from "../model/client/client.ts";
import { contracts } from "../model/contracts/list.ts";
import { type Contract, extendContract } from "../model/target/contract.ts";
import { keepSecret } from "../model/target/secrets.ts";
import { keepProgramSecrets } from "../target-file/env-secrets.ts";
import { withEnvironment } from "../target-file/environment-values.ts";
import { refuseLaterFormat } from "../target-file/later-format.ts";
import type { Mistake } from "../target-file/mistake.ts";
import { contractRules } from "../target-file/rules/contract-rules.ts";
import { asMeant } from "../target-file/schema/as-meant.ts";
import { formOf } from "../target-file/schema/form.ts";
import { schemaMistakes } from "../target-file/schema/schema-mistakes.ts";
import { failureOf, withLongContract } from "../target-file/target-file.ts";
import { fileAt, textIn } from "../target-file/text/file-text.ts";
import { copiedSpaces } from "../target-file/text/foreign-text.ts";
import { YamlSource } from "../target-file/text/yaml-source.ts";

/** Options of the command line. They replace what the file says. */
export interface ClientChoices {
  readonly contract?: string;
  readonly tls?: boolean;
}

/**
 * Reads a client file, or returns the defaults if there is no path. Throws a `usage` failure that lists every mistake.
 */
export async function readClient(path: string | undefined, choices: ClientChoices = {}): Promise<DescribedClient> {
  if (path === undefined) return described(clientSchema.parse({}), process.cwd(), choices);
  const file = await fileAt(path, "client");
  const source = new YamlSource(await textIn(file, "client"));
  if (source.value === undefined) throw failureOf(file, source.problems, "client");
  refuseLaterFormat(file, source.value);
  if (isMap(source.value) && ("operations" in source.value || "deliveries" in source.value)) {
    throw new Failure(
      "usage",
      `${file}: found a target file, expected a client file. \`idemproof run\` tests a target`,
    );
  }
  const { value: filled, secrets, mistakes: missing } = withEnvironment(withLongContract(source.value), process.env);
  const value = asMeant(filled, formOf(clientSchema));
  keepSecret(secrets);
  const parsed = clientSchema.safeParse(value);
  const mistakes = [
    ...missing,
    ...(parsed.success ? unknownNames(parsed.data) : schemaMistakes(parsed.error.issues, formOf(clientSchema), value)),
    ...(isMap(value) ? contractRules(value) : []),
    ...copiedSpaces(value),
  ].map((mistake) => source.placed(mistake));
  const problems = [...source.problems, ...mistakes];
  if (!parsed.success || problems.length > 0) throw failureOf(file, problems, "client");
  return described(parsed.data, dirname(resolve(file)), choices);
}

function described(file: ClientFile, directory: string, choices: ClientChoices): DescribedClient {
  keepProgramSecrets(directory, file);
  const written = typeof file.contract === "string" ? { extends: file.contract } : file.contract;
  const id = choices.contract ?? written?.extends ?? "strict";
  const profile = contracts.find((one) => one.id === id);
  if (profile === undefined) {
    const known = contracts.map((one) => one.id);
    throw new Failure("usage", `--contract: found ${id}, expected one of ${known.join(", ")}${suggestion(id, known)}`);
  }
  // An API without the Idempotency-Key header does not follow the IETF draft. So do not assume that it responds with
  // 409 to a concurrent duplicate.
  const isOtherApi =
    choices.contract === undefined && file.key !== undefined && !/idempotency-key$/i.test(file.key.header ?? "");
  const contract = extendContract(profile, written ?? (isOtherApi ? { inFlight: { answers: "undocumented" } } : {}));
  return { file: { ...file, tls: choices.tls ?? file.tls }, directory, contract, key: file.key ?? placeOf(contract) };
}

function placeOf({ key: { placement } }: Contract): Place {
  if ("header" in placement) return { header: placement.header };
  return "body" in placement ? placement : { path: "[^/]+$" };
}

/** Reports unknown `${name}` placeholders. Upper-case names in `command` are left to the shell. */
function unknownNames({ command = "", env, addresses }: ClientFile): readonly Mistake[] {
  const suffixes = ["", ...addresses.map((name) => `.${name}`)];
  const known = [...suffixes.flatMap((end) => [`url${end}`, `host${end}`, `port${end}`]), "operation", "state", "ca"];
  const texts = [
    { path: ["command"], names: namesIn(command).filter((name) => /[a-z]/.test(name)) },
    ...Object.entries(env).map(([name, value]) => ({ path: ["env", name], names: namesIn(String(value)) })),
  ];
  return texts.flatMap(({ path, names }) =>
    names
      .filter((name) => !known.includes(name))
      .map((name) => ({
        path,
        problem: `found \${${name}}, expected one of ${known.join(", ")}, or $\${${name}} for this text itself${suggestion(name, known)}`,
      })),
  );
}
