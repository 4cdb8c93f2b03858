/** The copy of the project in which the commands of one environment run. The reaper removes it. */

import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { Worker } from "node:worker_threads";
import { Failure } from "../../core/fail.ts";
import { COPY_PREFIX } from "../../core/user-paths.ts";
import type { Target } from "../../model/target/target.ts";
import { unlessAborted } from "../abort.ts";
import type { Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server-options.ts";
import { type Extent, extentOf } from "./copy-extent.ts";
import type { Copied, CopyNews, CopyOrder } from "./copy-thread.ts";
import { isWithin, withoutLinks } from "./paths.ts";
import { activeVenv } from "./python-environments.ts";
import { sayOnce } from "./say-once.ts";

export interface ProjectCopy extends Copied, Extent {
  /** The folder of the copy. A path is copied to `base + path`. */
  readonly base: string;
  readonly venv: string | undefined;
  /** The `Date.now()` time at which copying began. */
  readonly beganMs: number;
  readonly madeMs: number;
}

type Variables = Readonly<Record<string, string>>;
type Options = Pick<ServerOptions, "signal" | "onStep">;

/**
 * Search paths that must point into the copy. `npx` and an activated virtual environment set them to the user's
 * folders.
 */
const SEARCH_PATHS = [
  "PATH",
  "NODE_PATH",
  "PYTHONPATH",
  "VIRTUAL_ENV",
  "INIT_CWD",
  "npm_config_local_prefix",
  "npm_package_json",
];

export async function copyProject(reaper: Reaper, target: Target, options: Options): Promise<ProjectCopy> {
  const found = extentOf(target);
  const venv = await activeVenv(JSON.stringify(target.file.start), found.directory);
  const extent = { ...found, copied: [...found.copied, ...(venv === undefined ? [] : [venv])] };
  const base = withoutLinks(await reaper.makeDirectory(COPY_PREFIX));
  const beganMs = Date.now();
  return { ...extent, ...(await copyInThread({ extent, base }, options)), base, venv, beganMs, madeMs: Date.now() + 1 };
}

export function variablesInCopy(env: Variables, { base, copied, directory, root, venv }: ProjectCopy): Variables {
  const moved = (path: string) =>
    isAbsolute(path) && isWithin(withoutLinks(path), copied) ? base + withoutLinks(path) : path;
  const all: Variables = {
    // The sandbox would block npm's search for updates, and warn about it.
    npm_config_update_notifier: "false",
    // Stop pnpm and uv from reinstalling because the project's path has changed.
    pnpm_config_verify_deps_before_run: "false",
    ...([directory, root].some((folder) => existsSync(join(folder, ".venv"))) && { UV_NO_SYNC: "1" }),
    ...(venv !== undefined && { VIRTUAL_ENV: venv }),
    ...env,
  };
  return Object.fromEntries(
    Object.entries(all).map(([name, text]) => [
      name,
      SEARCH_PATHS.includes(name) ? text.split(":").map(moved).join(":") : text,
    ]),
  );
}

async function copyInThread(workerData: CopyOrder, { signal, onStep }: Options): Promise<Copied> {
  const thread = new Worker(new URL("./copy-thread.js", import.meta.url), { workerData, execArgv: [] });
  const copied = new Promise<Copied>((resolve, reject) => {
    thread.on("error", reject).on("message", (news: CopyNews) => {
      if ("step" in news) onStep(news.step);
      else if ("warning" in news) sayOnce(news.warning);
      else if ("problem" in news) reject(new Failure("usage", news.problem));
      else resolve(news);
    });
  });
  return unlessAborted(signal, copied).finally(() => thread.terminate());
}
