/**
 * Runs a job of `init --ci` as GitHub would: in a fresh clone, with an empty cache. It executes the `run` steps, and
 * copies the folders of caches and artifacts. It skips the other actions, and uses the local runtimes instead.
 */
import { execFile } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { mkdir, mkdtemp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import type { Step } from "../../init/workflow/step.ts";

export interface Runners {
  /** Each job gets a new subfolder here. The cache is also kept here between jobs. */
  readonly folder: string;
  /** The `RUNNER_TEMP` folder. By default, each job has its own. A shared folder saves installation time. */
  readonly temporary?: string;
}

const WORKFLOWS = [".github/workflows/idemproof.yml", ".github/workflows/idemproof.nightly.yml"];

const execute = promisify(execFile);

/**
 * Runs one job of the generated GitHub workflow locally, and resolves to the output of its steps. Throws if a step
 * fails. It assumes that the base branch is `main`, and that a job matrix has only one shard.
 */
export async function runWorkflowJob(repository: string, job: string, runners: Runners): Promise<string> {
  const machine = await mkdtemp(join(runners.folder, "job-"));
  const [workspace, home, cache] = [join(machine, "work"), join(machine, "home"), join(runners.folder, "cache.tar")];
  await mkdir(home);
  await execute("git", ["clone", "--quiet", repository, workspace]);
  const texts = await Promise.all(WORKFLOWS.map((path) => readFile(join(workspace, path), "utf8")));
  const { steps, defaults } = texts.map((text) => parse(text).jobs[job]).find(Boolean);
  const variables = {
    ...process.env,
    // Give Idemproof an empty cache. HOME stays unchanged, so the package managers keep their settings and downloads.
    XDG_CACHE_HOME: join(home, ".cache"),
    GITHUB_WORKSPACE: workspace,
    GITHUB_RUN_ID: randomUUID(),
    INVOCATION_ID: randomUUID(),
    RUNNER_TEMP: runners.temporary ?? join(machine, "temporary"),
  };
  const hash = createHash("sha256").update(texts.join()).digest("hex");
  let output = "";
  for (const step of steps as readonly Step[]) {
    const command = step.run ?? cacheCommand(step, cache) ?? artifactCommand(step, runners.folder);
    if (command === undefined) continue;
    const own = Object.entries(step.env ?? {}).map(([name, value]) => [
      name,
      value
        .replace(/\$\{\{ hashFiles.*/, hash)
        .replace(/\$\{\{ .*github.base_ref.*/, "origin/main")
        .replace(/\$\{\{ matrix.*/, "1/1"),
    ]);
    const folder = step["working-directory"] ?? defaults?.run["working-directory"] ?? "";
    const cwd = step.run === undefined ? home : join(workspace, folder);
    const env = { ...variables, ...Object.fromEntries(own) };
    const { stdout, stderr } = await execute("bash", ["-ec", command], { cwd, env });
    output += stderr + stdout;
  }
  return output;
}

/** Returns the shell command that replaces a cache step. The command must run in the home folder. */
function cacheCommand({ uses = "", with: settings = {} }: Step, archive: string): string | undefined {
  const paths = String(settings["path"]).replaceAll("~/", "").replaceAll("\n", " ");
  // The package managers use the downloads of this machine.
  if (!paths.startsWith(".cache/idemproof/")) return undefined;
  if (uses.startsWith("actions/cache/restore@")) return `test ! -f '${archive}' || tar -xf '${archive}'`;
  return uses.startsWith("actions/cache/save@") ? `tar -cf '${archive}' $(ls -d ${paths} 2>/dev/null)` : undefined;
}

/** Returns a shell command that simulates the upload or download of an artifact, which is stored in `folder`. */
function artifactCommand({ uses = "", with: settings = {} }: Step, folder: string): string | undefined {
  const { name, pattern } = settings;
  const path = `"$GITHUB_WORKSPACE/${settings["path"]}"`;
  if (uses.startsWith("actions/upload-artifact@")) return `cp -r ${path} '${folder}/${name}'`;
  return uses.startsWith("actions/download-artifact@")
    ? `mkdir -p ${path} && cp -r '${folder}'/${pattern} ${path}`
    : undefined;
}
