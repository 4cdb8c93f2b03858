/** Builds the step that checks out the repository. By default, GitHub fetches neither submodules nor files in Git LFS. */
import { spawnSync } from "node:child_process";
import { TOOL_LIMIT } from "../../service/machine/program.ts";
import type { CiProject } from "./ci-project.ts";
import type { Step } from "./step.ts";

export const CHECKOUT = "actions/checkout@v5";

export function checkoutStep(project: CiProject, given: Step["with"] = {}): Step {
  const settings = {
    ...given,
    ...(hasSubmodules(project) && { submodules: "recursive" }),
    ...(usesLfs(project) && { lfs: true }),
  };
  return { uses: CHECKOUT, ...(Object.keys(settings).length > 0 && { with: settings }) };
}

export function hasSubmodules(project: CiProject): boolean {
  return /^\s*\[submodule\b/m.test(project.read(".gitmodules"));
}

/** Asks Git, because a `.gitattributes` in any folder may send files to LFS. */
function usesLfs({ root }: CiProject): boolean {
  const words = ["grep", "--quiet", "--untracked", "^[^#]*filter=lfs", "--", ":(glob)**/.gitattributes"];
  return spawnSync("git", words, { cwd: root, ...TOOL_LIMIT }).status === 0;
}
