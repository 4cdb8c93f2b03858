/**
 * Finds the variables and headers that a service reports as missing in its log or in an error response, and proposes
 * values for them.
 */

import { isCredentialHeader, isKeyHeader } from "../../http/samples/key-place.ts";
import type { Written } from "../../http/samples/sample.ts";
import { TEST_SECRET, TEST_USER_ID } from "../../http/samples/test-values.ts";
import { blamedVariables, COMPLAINT, variableNamesIn } from "../../service/start/blamed-variables.ts";
import type { Project } from "../project/project.ts";
import { offeredChoice } from "../project/settings/choices.ts";
import { namesSecret, testSecretOf, upperName } from "../project/settings/env-values.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import { requiredValue } from "../project/settings/required-value.ts";
import type { Variable } from "../project/settings/variables.ts";

/** Matches a bug in the code. Its message names a property, and not a missing variable. */
const OF_CODE = /Cannot (read|destructure) propert|AssertionError/;

const OF_SETTINGS = /\b(env(ironment)?|variable|set(ting)?|configured)\b/i;

const HEADER =
  /\bx-[a-z][\w-]*|\b[a-z]+(?:-[a-z]+)+(?=\W* header)|(?<=header\W+)[a-z]+(?:-[a-z]+)+|\bauthorization\b/gi;
const LEAST_LENGTH = /(?:at least|min(?:imum)?(?: length)?(?: of)?|longer than or equal to|>=)\W*(\d{2,3})\b/i;

/** `log` has the service's last lines. `known` lists the variables that are already set. */
export function askedVariables(log: string, known: readonly string[], { files, stack }: Project): readonly Variable[] {
  const lines = log.split("\n").filter((line) => !/^\s*(at |File ")/.test(line));
  // Also search the lines around an error, because a validator may print the variable's name on a separate line.
  const isNear = (index: number) => lines.slice(Math.max(0, index - 3), index + 4).some((one) => COMPLAINT.test(one));
  const text = lines.filter((_, index) => isNear(index)).join("\n");
  const named = variableNamesIn(text);
  // Also match the error's words against the endings of variable names. A library reports its own setting, such as
  // `dialect`, and not the variable that supplies it.
  const words = lines
    .filter((line) => COMPLAINT.test(line) && !OF_CODE.test(line))
    .flatMap((line) => line.toUpperCase().match(/[A-Z]{4,}/g) ?? []);
  const reads = readVariables(files);
  const meant = reads
    .filter(({ name, fallback }) => fallback === undefined && endingsOf(name).some((one) => words.includes(one)))
    .map(({ name }) => name);

  // Skips variables that already get a value, for example from the shell or from a default in the code.
  const hasValue = (name: string) =>
    known.includes(name) ||
    process.env[name] ||
    reads.some((one) => one.name === name && one.fallback && !namesSecret(name));
  const [certain = [], likely = []] = [named, meant].map((all) => all.filter((name) => !hasValue(name)));
  return [...new Set(certain.length > 0 ? certain : likely)].map((name) => ({
    name,
    value: requiredValue(name, files, stack ?? { libraries: "" }, offeredChoice(name, log)),
  }));
}

/**
 * Lists the environment variables that a running service's errors ask for. To exclude error codes such as
 * `TITLE_REQUIRED`, a name counts only if the project reads it, or if the error calls it a variable.
 */
export function loggedVariables(errors: readonly string[], known: readonly string[], project: Project) {
  const reads = readVariables(project.files).map(({ name }) => name);
  const blamed = errors.flatMap((line) =>
    blamedVariables(line).filter((name) => reads.includes(name) || OF_SETTINGS.test(line)),
  );
  return askedVariables(errors.join("\n"), known, project).filter(({ name }) => blamed.includes(name));
}

/** The last word and the last two words of a name: `ID` and `CLIENTID` for `GOOGLE_CLIENT_ID`. */
function endingsOf(name: string): readonly string[] {
  return [1, 2].map((count) => name.split("_").slice(-count).join(""));
}

/** Longer values for the variables whose test secret is too short according to the log. */
export function longerSecrets(log: string, env: Written): readonly Variable[] {
  const names = Object.keys(env).filter((name) => env[name] === TEST_SECRET);
  return names.flatMap((name) => {
    // The match may include the next line, because a validator may print the variable's name on a separate line.
    const lines = log.match(new RegExp(`\\b${name.replaceAll(/\W/g, ".")}\\b(\\W*\\n)?.*`, "gi")) ?? [];
    const least = Math.max(0, ...lines.map((line) => Number(LEAST_LENGTH.exec(line)?.[1] ?? 0)));
    return least > TEST_SECRET.length ? { name, value: testSecretOf(least) } : [];
  });
}

/**
 * Finds the variables against which the service may check a credential header, such as `SERVICE_API_KEY` for
 * `X-Service-Api-Key`. A variable whose name only ends that way may hold another service's key, so it is tried only
 * after authentication failed.
 */
export function comparedVariables(headers: Written, isRefused: boolean, { files }: Project): readonly Variable[] {
  return Object.entries(headers).flatMap(([header, value]) => {
    const own = upperName(header).replace(/^X_/, "");
    if (!isCredentialHeader(header) || !own.includes("_") || typeof value !== "string") return [];
    if (/\$\{(?!env:)/.test(value)) return [];
    const exact = files.find(new RegExp(`(["'\`]|env\\.)${own}\\b`)) ? [own] : [];
    const reads = isRefused && value === TEST_SECRET ? readVariables(files) : [];
    const similar = reads.map(({ name }) => name).filter((name) => name.endsWith(`_${own}`));
    return [...exact, ...similar].map((name) => ({ name, value }));
  });
}

/**
 * Returns values to try for the first header that an error response names. A credential header gets the same test
 * secret that `init` puts into variables.
 */
export function askedHeaders(refusal: string): readonly (readonly [name: string, value: string])[] {
  const name = refusal
    .match(HEADER)
    ?.find((one) => !isKeyHeader(one) && !/^content-|signature/i.test(one))
    ?.toLowerCase();
  if (name === undefined) return [];
  if (isCredentialHeader(name)) return [[name, name === "authorization" ? `Bearer ${TEST_SECRET}` : TEST_SECRET]];
  return ["1", TEST_USER_ID].map((value) => [name, value]);
}
