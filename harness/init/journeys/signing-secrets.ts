/**
 * Chooses the secrets for webhook signatures. A saved journey signs its own webhooks, so it needs the same secret as
 * the service.
 */
import { hash } from "node:crypto";
import { isSigned, SIGNING_VARIABLE } from "../../actions/signing/guessed-signs.ts";
import type { ProjectFiles } from "../../detect/source/project-files.ts";
import type { Recorded } from "../../recordings/recorded.ts";

/** Generates a value for each signing variable in the code, in a format that every known scheme accepts. */
export function signingSecrets(
  requests: readonly Recorded[],
  { sources }: ProjectFiles,
): Readonly<Record<string, string>> {
  if (!requests.some(({ request }) => isSigned(request.headers))) return {};
  const names = sources.flatMap(({ text }) => text.match(SIGNING_VARIABLE) ?? []);
  return Object.fromEntries(names.map((name) => [name, `whsec_onlyForTests${hash("sha1", name).slice(0, 20)}`]));
}
