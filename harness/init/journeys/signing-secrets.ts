/**
 * Chooses the secrets for webhook signatures. A saved journey signs its own webhooks, so it needs the same secret as
 * the service.
 */
import { hash } from "node:crypto";
import { isSigned, SIGNING_VARIABLE } from "../../http/actions/signing/guessed-signs.ts";
import type { Sample } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";

/** Generates a value for each signing variable in the code, in a format that every known scheme accepts. */
export function signingSecrets(
  requests: readonly Sample[],
  { sources }: ProjectFiles,
): Readonly<Record<string, string>> {
  if (!requests.some(({ headers }) => isSigned(headers))) return {};
  const names = sources.flatMap(({ text }) => text.match(SIGNING_VARIABLE) ?? []);
  return Object.fromEntries(names.map((name) => [name, `whsec_onlyForTests${hash("sha1", name).slice(0, 20)}`]));
}
