/**
 * Finds the project's virtual environment. Even outside the project, it contains the project's absolute path after an
 * editable install.
 */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { withoutLinks } from "./paths.ts";

/** These managers find an environment by a hash of the project's path, so they would not find it from the copy. */
const MANAGERS = { poetry: ["env", "info", "--path"], pipenv: ["--venv"] };
const MANAGER_MS = 20_000;

/** The environment that the commands would use in the user's folder. `commands`: any text that holds them. */
export async function activeVenv(commands: string, directory: string): Promise<string | undefined> {
  const manager = Object.entries(MANAGERS).find(([name]) => commands.includes(`${name} run `));
  // If the manager fails, the command fails too, and its log says why.
  const asked =
    manager && (await promisify(execFile)(...manager, { cwd: directory, timeout: MANAGER_MS }).catch(() => null));
  const path = asked?.stdout.trim() || process.env["VIRTUAL_ENV"];
  return path && existsSync(join(path, "pyvenv.cfg")) ? withoutLinks(path) : undefined;
}
