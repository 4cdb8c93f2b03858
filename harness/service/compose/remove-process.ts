/**
 * Removes all Docker resources with one environment's label. The reaper runs this script at the end of a run, even
 * after SIGKILL. On failure, the last output line gives the reason.
 */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { TOOL_LIMIT } from "../machine/program.ts";

const ROUNDS_MAX = 50;
/** Removal is repeated, because the engine may still be creating something for a command that was killed. */
const BETWEEN_ROUNDS_MS = 300;

const [, , label = "", project = "", run = "", buildLog = "", began = ""] = process.argv;
const ofProject = `--filter=label=${label}=${project}`;
const PARTS = [
  { list: ["ps", "--all", ofProject], remove: ["rm", "--force", "--volumes"] },
  { list: ["network", "ls", ofProject], remove: ["network", "rm"] },
  { list: ["volume", "ls", ofProject], remove: ["volume", "rm"] },
];

let problem = "";
for (let round = 0; round < ROUNDS_MAX; round += 1) {
  problem = "";
  const wasCreating = isCreating();
  const found = PARTS.map(({ list, remove }) => removeAll([...list, "--quiet"], remove));
  if (round > 0 && !wasCreating && problem === "" && !found.includes(true)) {
    removeBuildLeftovers();
    // Try to remove the run's images. Its environments share them, so this succeeds only for the last environment.
    removeAll(["images", `--filter=reference=${run}`, "--format={{.Repository}}:{{.Tag}}"], ["rmi"]);
    process.exit(0);
  }
  await sleep(BETWEEN_ROUNDS_MS);
}
console.error(problem || "Compose was still creating containers");
process.exit(1);

/**
 * Whether a Compose process is still using our compose file. Always false on Linux, where the reaper has already killed
 * it.
 */
function isCreating(): boolean {
  if (process.platform === "linux") return false;
  const { stdout } = spawnSync("ps", ["-A", "-ww", "-o", "args="], { encoding: "utf8", ...TOOL_LIMIT });
  return stdout?.includes(`${project}.json`) ?? false;
}

/**
 * Removes what a build without BuildKit leaves: the container of a failed step, and intermediate images. They have no
 * label, so their ids come from the build log.
 */
function removeBuildLeftovers(): void {
  const log = existsSync(buildLog) ? readFileSync(buildLog, "utf8") : "";
  const inLog = (list: readonly string[], prefix: string): readonly string[] =>
    docker([...list, "--quiet"])
      .split("\n")
      .filter((id) => id !== "" && log.includes(`${prefix}${id}\n`));
  if (!log.includes(" ---> ")) return;
  for (const id of inLog(["ps", "--all"], " ---> Running in ")) docker(["rm", "--force", "--volumes", id]);
  // Remove only images built in this run. An older one came from the cache and belongs to the developer.
  for (const id of inLog(["images", "--filter=dangling=true"], " ---> "))
    if (Date.parse(docker(["inspect", "--format={{.Created}}", id]).trim()) > Number(began)) docker(["rmi", id]);
}

/** Removes the resources that the `list` command finds. Returns true if there were any. */
function removeAll(list: readonly string[], remove: readonly string[]): boolean {
  const ids = docker(list).split("\n").filter(Boolean);
  if (ids.length > 0) docker([...remove, ...ids]);
  return ids.length > 0;
}

function docker(args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync("docker", args, { encoding: "utf8", ...TOOL_LIMIT });
  if (status !== 0) problem = error?.message ?? stderr.trim();
  return stdout ?? "";
}
