/**
 * Empties the API keys of third parties. Any value may make the service call that party, and without a sandbox the call
 * leaves the machine.
 */

import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { upperName } from "./env-values.ts";
import { readVariables } from "./read-variables.ts";
import { isCallingKey, type Variable } from "./variables.ts";

const KEEPS_CALLS_OFF = "a value could switch on calls to a third party";

/** These libraries treat an empty variable as unset. */
const IGNORES_EMPTY = /spf13\/viper|env_ignore_empty/;

/**
 * An empty variable overrides the line in an env file. A third party with a mock keeps its key, because calls to it are
 * effects.
 */
export function withEmptyOutsideKeys(
  variables: readonly Variable[],
  files: ProjectFiles,
  libraries: string,
): readonly Variable[] {
  const standIns = variables.filter(({ value }) => value.includes("${dependency.")).map(({ name }) => partyOf(name));
  return variables.map((variable) => {
    const { name, value } = variable;
    const party = partyOf(name);
    const isMadeUp = isCallingKey(upperName(name)) && value === TEST_SECRET && !standIns.includes(party);
    const isEmptied = isMadeUp && isOutside(party, files, libraries) && !hasOtherSource(name, files);
    return isEmptied ? { ...variable, value: "", why: KEEPS_CALLS_OFF, keepsCallsOff: true } : variable;
  });
}

/** Returns the third party that a variable belongs to, such as `openai` for `OPENAI_API_KEY`. */
export function partyOf(name: string): string {
  return upperName(name).replace(/_.*/, "").toLowerCase();
}

/**
 * Whether the project has this party's library or mentions its host. Any other key may be one that the service
 * requires.
 */
function isOutside(party: string, files: ProjectFiles, libraries: string): boolean {
  const listed = libraries.replaceAll(/^(name|description) *=.*/gm, "");
  const hasLibrary = party !== "jwt" && new RegExp(`(^|["@,]|\\.com/)${party}\\b`, "im").test(listed);
  return hasLibrary || files.find(new RegExp(`https://([\\w-]+\\.)*${party}\\.[a-z]+(?![\\w.])`)) !== undefined;
}

/**
 * Whether an empty variable could make the service fall back to a real key from a file, its code, or a cloud profile.
 */
export function hasOtherSource(name: string, files: ProjectFiles): boolean {
  const alternative = new RegExp(`${name}["'\\])]* *(\\|\\||or ) *(?!["']{2}|null|undefined|None| )`);
  return (
    name.includes("ACCESS_KEY") ||
    [IGNORES_EMPTY, alternative].some((pattern) => files.find(pattern)) ||
    readVariables(files).some((read) => read.name === name && read.fallback)
  );
}
