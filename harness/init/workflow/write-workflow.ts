/**
 * Writes the CI workflow, and a tarball of Idemproof if CI cannot get it elsewhere. Returns notes on what the user must
 * still do.
 */

import { spawnSync } from "node:child_process";
import { join, relative } from "node:path";
import { replaceFiles } from "../../core/replace-files.ts";
import { shellWord } from "../../core/shell-word.ts";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import { unsetVariables } from "../summary.ts";
import { hasSubmodules } from "./checkout-step.ts";
import type { CiProject } from "./ci-project.ts";
import { type PackageSource, packageSourceOf, packOwnPackage, TARBALL } from "./own-package.ts";
import { startsWithSecrets, workflowText } from "./workflow.ts";
import { workflowFileOf } from "./workflow-file.ts";

/** The workflow's path, relative to the working directory. */
export function workflowPath(project: CiProject): string {
  return relative(".", join(project.root, workflowFileOf(project).path));
}

/** Resolves to notes for the user. Throws if the workflow exists. */
export async function writeWorkflow(project: CiProject): Promise<readonly string[]> {
  const [path, source] = [workflowPath(project), packageSourceOf(project)];
  const { suffix } = workflowFileOf(project);
  const ofSource = await provide(source, project);
  replaceFiles([{ path, content: workflowText(project, source), mustBeNew: true }]);
  const secrets = unsetVariables(project.text, {});
  return [
    `wrote ${path}`,
    ...(suffix ? [`this service has its own check: require idemproof${suffix} in your branch protection too`] : []),
    ...ofSource,
    ...(hasSubmodules(project) ? ["if a submodule is private, give actions/checkout a `token` that can read it"] : []),
    ...(secrets.length > 0 ? [`add these secrets to the repository on GitHub: ${secrets.join(", ")}`] : []),
    ...(startsWithSecrets(project) ? ["the workflow does not cache the migration, because `start` gets a secret"] : []),
    ...(/\bmongod\b/.test(project.values) ? ["GitHub's runners have no mongod: add a step that installs it"] : []),
  ];
}

async function provide(source: PackageSource, { root }: CiProject): Promise<readonly string[]> {
  if (source.kind === "url") return [`the workflow installs Idemproof from ${source.url}, without credentials`];
  if (source.kind === "dependency" && !source.isLocal) return [];
  const tarball = relative(".", join(root, TARBALL));
  await packOwnPackage(tarball);
  const isIgnored = spawnSync("git", ["check-ignore", "--quiet", tarball], TOOL_LIMIT).status === 0;
  const commit = isIgnored
    ? `git ignores it, so commit it with: git add --force ${shellWord(tarball)}`
    : "commit it too";
  const install = `npm install --save-dev ${shellWord(`./${tarball}`)}`;
  return [
    `wrote ${tarball}, because CI cannot reach the Idemproof on this machine; ${commit}`,
    ...(source.kind === "dependency"
      ? [`package.json takes Idemproof from this machine. Change that: ${install}`]
      : []),
  ];
}
