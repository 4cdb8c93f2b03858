/**
 * Chooses the variables for a service that is driven by its own test. The test expects the default behaviour, so the
 * file sets only required variables. A failed start or test shows which ones are required.
 */

import { spawnSync } from "node:child_process";
import { plainSettingsIn, testEnvFilesIn, testSettingsIn } from "../../journeys/record/suite/suite-variables.ts";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import type { InitOptions } from "../options.ts";
import { isDefault } from "../project/settings/choices.ts";
import { NO_HOST, namesSecret, upperName } from "../project/settings/env-values.ts";
import { emptyAddresses, optionalAddresses, unaskedKeys } from "../project/settings/optional-features.ts";
import { hasOtherSource } from "../project/settings/outside-keys.ts";
import { type Read, readVariables } from "../project/settings/read-variables.ts";
import { isShownAddress, type Variable, variablesFor } from "../project/settings/variables.ts";
import type { Service } from "../start/service.ts";

const SWITCH_NAME = /^(USE|ENABLE|DISABLE|SKIP|REQUIRE|ALLOW|NO|FEATURE|FF)_/;
/**
 * Matches variables with a key that the service uses to sign or encrypt its own data. Other secrets may belong to a
 * third party.
 */
const OWN_SIGNING_KEY =
  /^((APP|AUTH|ACCESS|REFRESH|ID|TOKEN|JWT|SESSION|COOKIE|RSA|SIGNING|ENCRYPTION|FERNET)_)*((PRIVATE|PUBLIC|SECRET|ENCRYPTION|FERNET|SIGNING|JWT)_KEY|(?<!^APP_)SECRET)(_AS)?(_BASE64|_PEM)?$/;
const SWITCH_VALUE = /^(true|false|yes|no|on|off|0|1)$/i;
/**
 * An application that reads more addresses than this has optional integrations. Setting their addresses would enable
 * them.
 */
const PROVIDERS_MAX = 4;

export function forJourneys(service: Service, options: InitOptions): Service {
  const reads = readVariables(service.project.files);
  const providers = providersOf(service, reads, options);
  const all = [...service.variables, ...providers.needed].filter(
    ({ name }) => !name.startsWith("IDEMPROOF_") && name !== options.recordVariable,
  );
  const isCopied = (one: Variable): boolean => one.isCopied === true && options.envFile === undefined;
  const ofTests = options.recordCommand === undefined ? {} : committedTestSettings(service.project.files);
  const variables = all
    .filter((one) => !(isCopied(one) && one.name in process.env))
    .map((one) => withValueIn(ofTests, one));
  // Only a test can go without the generated secrets. A saved journey sends them in place of the recorded ones.
  const isTest = options.recordCommand !== undefined;
  const { files, stack } = service.project;
  const unasked = unaskedKeys(variables, files).filter(
    ({ name }) => !hasOtherSource(name, files) && !stack?.required?.some((one) => one.name === name),
  );
  const repeatsDefault = ({ name, value }: Variable): boolean =>
    !reads.some((read) => read.name === name) && isDefault(name, value, files);
  const withheld = variables.filter((one) =>
    isCopied(one)
      ? SWITCH_VALUE.test(one.value) || repeatsDefault(one)
      : isTest && (isNeedless(one, reads) || unasked.includes(one)),
  );
  return {
    ...service,
    variables: variables.filter((one) => !withheld.includes(one)),
    withheld: [...(service.withheld ?? []), ...providers.optional, ...withheld],
    ...(service.plain && { plain: forJourneys(service.plain, options) }),
  };
}

/**
 * Finds the provider addresses of a project whose start command `init` did not find. `--start` gives only the command,
 * and not the dependencies.
 */
function providersOf({ project, variables, plain }: Service, reads: readonly Read[], options: InitOptions) {
  if (options.start === undefined || plain !== undefined) return { needed: [], optional: [] };
  const all = variablesFor(reads, [], project.stack ?? { libraries: "" }, false).filter(
    ({ name, value }) => value.includes("${dependency.") && !variables.some((one) => one.name === name),
  );
  const named = (options.dependency ?? []).map((line) => `\${dependency.${line.replace(/=.*/s, "")}}`);
  const optional = optionalAddresses(all, reads, [], project.files);
  const needed = all.filter(
    (one) =>
      ((all.length <= PROVIDERS_MAX || one.value.includes("${dependency.smtp")) && !optional.includes(one)) ||
      named.includes(one.value),
  );
  return { needed, optional: [...all.filter((one) => !needed.includes(one)), ...emptyAddresses(all, reads, [])] };
}

/**
 * Reads the tests' env files, but only those that Git tracks. The values go into the target file, and untracked files
 * may hold real secrets.
 */
function committedTestSettings(files: ProjectFiles): Readonly<Record<string, string>> {
  const isTracked = (path: string): boolean =>
    spawnSync("git", ["ls-files", "--error-unmatch", "--", path], { cwd: files.directory, ...TOOL_LIMIT }).status === 0;
  return plainSettingsIn(testSettingsIn(files, testEnvFilesIn(files).filter(isTracked)));
}

/**
 * Uses the signing key from the tests' env file. A generated secret may have the wrong format, for example for an RSA
 * key.
 */
function withValueIn(settings: Readonly<Record<string, string>>, variable: Variable): Variable {
  const { name, value: guess } = variable;
  const value = settings[name];
  const isGuess = !variable.isCopied && !guess.includes("${");
  if (value === undefined || !isGuess || !OWN_SIGNING_KEY.test(name)) return variable;
  return { ...variable, value, why: "as in the env file of the tests" };
}

function isNeedless(variable: Variable, reads: readonly Read[]): boolean {
  const { name, value } = variable;
  if (!isMadeUp(variable)) return false;
  const hasDefault = reads.some((read) => read.name === name && read.fallback !== undefined);
  return SWITCH_NAME.test(name) || (hasDefault && !value.startsWith("sk_test_"));
}

/** Whether `init` generated this secret or display-only address, and it overrides no value of the developer. */
export function isMadeUp({ name, value, keepsCallsOff, replaces }: Variable): boolean {
  if (replaces !== undefined || name in process.env || value.includes("${") || keepsCallsOff) return false;
  return value.includes(NO_HOST) ? isShownAddress(upperName(name)) : namesSecret(upperName(name));
}
