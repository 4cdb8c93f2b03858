/**
 * All inputs of the merge base. They are read in its own folder, after the checkout and before the build. That folder has
 * the commit, the test of the branch, the ignored settings, and the packages, and none of the branch's other changes.
 */
import { relative, resolve } from "node:path";
import { redacted, secretsOf } from "../../../model/target/secrets.ts";
import type { DescribedTarget } from "../../../model/target/target.ts";
import { serversIn, urlOf } from "../../../service/backend.ts";
import { serviceDirectory } from "../../../service/sandbox/copy-extent.ts";
import { withoutLinks } from "../../../service/sandbox/paths.ts";
import type { ProjectCopy } from "../../../service/sandbox/project-copy.ts";
import { beginInputs, type Present, type RunInputs, settingChangesOf } from "../../resume/run-inputs.ts";
import type { RunOptions } from "../../run/run-options.ts";

/** Throws if it cannot tell what the base uses. `options` are those of the branch. */
export function baseInputsOf(target: DescribedTarget, copy: ProjectCopy, salt: string, options: RunOptions): Present {
  // A trial has its plan whatever the seed is, and the budget only decides whether a result is whole.
  const { seed: _, scenariosUntil: __, ...size } = options.size;
  const { start } = target.file;
  const directory = copy.base + withoutLinks(target.directory);
  const ofStart = start?.directory && {
    start: { ...start, directory: relative(withoutLinks(target.directory), serviceDirectory(target)) },
  };
  const { backends = {} } = options;
  const secrets = secretsOf(target.file, serversIn(backends).flatMap(urlOf));
  const compared = {
    "--quick, --rounds, or --concurrency": JSON.stringify(size),
    "--timeout": options.timeoutMs,
    "--database or another server": redacted(JSON.stringify(backends), secrets),
    "the version of Node.js": process.version,
  };
  const ownPaths = [copy.base + withoutLinks(resolve(options.directory))];
  return beginInputs(
    { ...target, directory, file: { ...target.file, ...ofStart } },
    { options: compared, ownPaths, salt },
  )();
}

/** Names what differs from the inputs of an earlier run, including the target file and its snapshots. */
export function changesSince(was: RunInputs, now: Present): readonly string[] {
  const settings = settingChangesOf(was, now.inputs).map(({ path }) => `\`${path.join(".")}\` of the target file`);
  return settings.length > 0 ? settings : now.changesSince(was);
}
