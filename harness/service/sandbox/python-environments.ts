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

/**
 * The Python virtual environment that the commands would use in the user's folder. `commands` is any text that contains
 * them.
 */
export async function activeVenv(commands: string, directory: string): Promise<string | undefined> {
  const manager = Object.entries(MANAGERS).find(([name]) => commands.includes(`${name} run `));
  // Ignore a failure of Poetry or Pipenv. The service's command will then fail too, and log the reason.
  const asked =
    manager && (await promisify(execFile)(...manager, { cwd: directory, timeout: MANAGER_MS }).catch(() => null));
  const path = asked?.stdout.trim() || process.env["VIRTUAL_ENV"];
  return path && existsSync(join(path, "pyvenv.cfg")) ? withoutLinks(path) : undefined;
}
