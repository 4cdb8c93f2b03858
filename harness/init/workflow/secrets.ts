/** Finds the `${env:NAME}` variables that a job must get from the secrets of the repository. */
import { valueIn } from "../../target-file/file-value.ts";
import { unsetVariables } from "../summary.ts";
import type { CiProject } from "./ci-project.ts";
import type { Step } from "./step.ts";

/** The variables that a runner sets itself. */
const OF_RUNNER =
  /^(PATH|HOME|USER|PWD|SHELL|LANG|CI|JAVA_HOME|RUNNER_(TEMP|OS|NAME|TOOL_CACHE)|GITHUB_(WORKSPACE|SHA|REF|REF_NAME|ACTOR|REPOSITORY|RUN_ID|JOB|API_URL|SERVER_URL))$/;
/** GitHub gives this secret to every job. */
const JOB_TOKEN = "GITHUB_TOKEN";

export const WHO_LACKS_SECRETS =
  "Dependabot needs its own copy of each secret, and a pull request from a fork gets none: push its commits to a branch of the repository";

/** The variables of the step that runs Idemproof, each with its secret. */
export function secretVariables(project: CiProject): Readonly<Record<string, string>> {
  return Object.fromEntries(variablesOf(project).map((name) => [name, `\${{ secrets.${secretOf(name)} }}`]));
}

/** The secrets that the user must add to the repository. */
export function neededSecrets(project: CiProject): readonly string[] {
  return variablesOf(project).flatMap((name) => (name === JOB_TOKEN ? [] : secretOf(name)));
}

/** Ends a job that lacks a secret before it installs anything, and says why. The step itself gets no secret. */
export function secretSteps(project: CiProject): readonly Step[] {
  const missing = neededSecrets(project).map((name) => `\${{ !secrets.${name} && ' ${name}' || '' }}`);
  if (missing.length === 0) return [];
  const error = `::error::This job lacks these secrets:$MISSING. ${WHO_LACKS_SECRETS}`;
  const run = `test -z "$MISSING" || { echo "${error}"; exit 1; }`;
  return [{ name: "Check the secrets", run, env: { MISSING: missing.join("") } }];
}

/**
 * Whether `start` gets a secret. What its commands produce must then not be cached: a build or a database may contain
 * the secret, and the workflow of any pull request can read the cache.
 */
export function startsWithSecrets({ target }: CiProject): boolean {
  return variablesIn(JSON.stringify(valueIn(target, ["start"]) ?? "")).length > 0;
}

function variablesOf(project: CiProject): readonly string[] {
  const saved = project.journeyFiles.filter((path) => /\.ya?ml$/.test(path)).map((path) => project.readBeside(path));
  return [...new Set([project.text, ...saved].flatMap(variablesIn))];
}

function variablesIn(text: string): readonly string[] {
  return unsetVariables(text, {}).filter((name) => !OF_RUNNER.test(name));
}

/** GitHub refuses a secret whose name starts with `GITHUB_` or a digit. */
function secretOf(variable: string): string {
  return variable !== JOB_TOKEN && /^(GITHUB_|\d)/i.test(variable) ? `IDEMPROOF_${variable}` : variable;
}
