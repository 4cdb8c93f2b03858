/**
 * Writes the CI workflows, and a tarball of Idemproof if CI cannot get it elsewhere. Returns notes on what the user must
 * still do.
 */

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { replaceFiles } from "../../core/replace-files.ts";
import { shellWord } from "../../core/shell-word.ts";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import { hasSubmodules } from "./checkout-step.ts";
import type { CiProject } from "./ci-project.ts";
import { installedCloneOf, publicUrlOf, replaceClone } from "./installed-clone.ts";
import { jobNeeds } from "./job-needs.ts";
import { type PackageSource, packageSourceOf, packOwnPackage, TARBALL } from "./own-package.ts";
import { gateWorkflow, nightlyWorkflow } from "./workflow.ts";
import { workflowFileOf } from "./workflow-file.ts";

/** The path of the workflow for pull requests, relative to the working directory. */
export function workflowPath(project: CiProject): string {
  return relative(".", join(project.root, workflowFileOf(project).path));
}

/** Resolves to notes for the user. Throws if the workflow for pull requests exists. */
export async function writeWorkflow(project: CiProject): Promise<readonly string[]> {
  const [path, source] = [workflowPath(project), packageSourceOf(project)];
  const { suffix, nightlyPath } = workflowFileOf(project);
  const nightly = relative(".", join(project.root, nightlyPath));
  const hasNightly = existsSync(nightly);
  const ofSource = await provide(source, project);
  replaceFiles([
    { path, content: gateWorkflow(project, source), mustBeNew: true },
    ...(hasNightly ? [] : [{ path: nightly, content: nightlyWorkflow(project, source), mustBeNew: true }]),
  ]);
  return [
    `wrote ${path}`,
    hasNightly ? `${nightly} exists, and is not replaced: delete both files to get new ones` : `wrote ${nightly}`,
    ...(suffix ? [`this service has its own check: require idemproof${suffix} in your branch protection too`] : []),
    ...ofSource,
    ...(hasSubmodules(project) ? ["if a submodule is private, give actions/checkout a `token` that can read it"] : []),
    ...jobNeeds(project),
  ];
}

const MOVED = "package.json and package-lock.json now take Idemproof from";

/** Call this before the workflows are built, because their install step depends on package.json. */
async function provide(source: PackageSource, project: CiProject): Promise<readonly string[]> {
  if (source.kind === "url") return [`the workflow installs Idemproof from ${source.url}, without credentials`];
  if (source.kind === "dependency" && !source.isLocal) return [];
  const clone = source.kind === "dependency" ? installedCloneOf(project) : undefined;
  const url = clone && publicUrlOf(clone);
  if (url) {
    replaceClone(project, { url });
    return [
      `${MOVED} your clone's remote, ${url}: commit both`,
      "CI has no credentials for that remote. If it is private, install and commit the file that `npm pack` writes in the clone",
    ];
  }
  const archive = join(project.root, TARBALL);
  const tarball = relative(".", archive);
  await packOwnPackage(tarball);
  if (clone) replaceClone(project, { archive });
  const isIgnored = spawnSync("git", ["check-ignore", "--quiet", tarball], TOOL_LIMIT).status === 0;
  const commit = isIgnored
    ? `git ignores it, so commit it with: git add --force ${shellWord(tarball)}`
    : "commit it too";
  const ofManifest = clone
    ? `${MOVED} that file: commit both`
    : `package.json takes Idemproof from this machine. Let your package manager install ${shellWord(`./${tarball}`)} instead`;
  return [
    `wrote ${tarball}, because CI cannot reach the Idemproof on this machine; ${commit}`,
    ...(source.kind === "dependency" ? [ofManifest] : []),
  ];
}
