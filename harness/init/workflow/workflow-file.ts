/**
 * Finds the workflow files of a target file. Each service of a repository gets its own, so that adding a gate never
 * replaces another one.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, parse, relative, resolve } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { shellWord } from "../../core/shell-word.ts";
import { listIn, mapIn, valueIn } from "../../target-file/file-value.ts";
import { YamlSource } from "../../target-file/text/yaml-source.ts";
import type { CiProject } from "./ci-project.ts";
import { evaluated, verbatim } from "./step.ts";

export interface WorkflowFile {
  /** The workflow for pull requests, relative to the root of the repository. */
  readonly path: string;
  readonly nightlyPath: string;
  /** The suffix of the workflow's names, such as `-billing`. Empty for the first service of a repository. */
  readonly suffix: string;
}

const FOLDER = ".github/workflows";
const NAME = /^idemproof((?:-[a-z\d]+)*)(\.nightly)?\.ya?ml$/;
/** GitHub limits the id of a job to 100 characters. */
const SUFFIX_LENGTH_MAX = 60;

/** Returns the workflows that run the project's target file, or else the first free name. */
export function workflowFileOf(project: CiProject): WorkflowFile {
  const existing = orElse(() => readdirSync(join(project.root, FOLDER)), []).flatMap((name) => {
    const [, suffix, nightly] = NAME.exec(name) ?? [];
    return suffix === undefined ? [] : { path: `${FOLDER}/${name}`, suffix, isNightly: nightly !== undefined };
  });
  const filesOf = (suffix: string): WorkflowFile => {
    const pathOf = (isNightly: boolean): string =>
      existing.find((one) => one.suffix === suffix && one.isNightly === isNightly)?.path ??
      `${FOLDER}/idemproof${suffix}${isNightly ? ".nightly" : ""}.yml`;
    return { path: pathOf(false), nightlyPath: pathOf(true), suffix };
  };
  const own = existing.find(({ path }) => runsTarget(path, project));
  if (own) return filesOf(own.suffix);
  const isTaken = (suffix: string): boolean => existing.some((one) => one.suffix === suffix);
  let suffix = "";
  for (let count = 1; isTaken(suffix); count += 1) suffix = `-${serviceNameOf(project)}${count > 1 ? `-${count}` : ""}`;
  return filesOf(suffix);
}

/** The path of a target file as an argument in a step. */
export function targetArgument(file: string): string {
  return verbatim(shellWord(file.replace(/^-/, "./-")));
}

function runsTarget(path: string, { root, folder, file }: CiProject): boolean {
  const workflow = orElse(() => new YamlSource(readFileSync(join(root, path), "utf8")).value, null);
  return Object.values(mapIn(workflow, ["jobs"])).some((job) => {
    const directory = evaluated(String(valueIn(job, ["defaults", "run", "working-directory"]) ?? ""));
    const words = ` run ${targetArgument(relative(resolve(root, directory), resolve(root, folder, file)))} `;
    return listIn(job, ["steps"]).some((step) => `${valueIn(step, ["run"])} `.includes(words));
  });
}

/** Names a service by the path of its target file, such as `services-billing`, in the characters that a job's id allows. */
function serviceNameOf({ folder, file }: CiProject): string {
  const { dir, name } = parse(join(folder, file));
  const path = name === "target" ? dir : join(dir, name);
  const words = path
    .toLowerCase()
    .slice(-SUFFIX_LENGTH_MAX)
    .match(/[a-z\d]+/g);
  return words?.join("-") ?? "service";
}
