/**
 * The command that runs this program, for output that the user can paste. It depends on how the user called the
 * program.
 */

import { existsSync, realpathSync } from "node:fs";
import { delimiter, dirname, join, resolve, sep } from "node:path";
import { shellWord } from "../core/shell-word.ts";
import { packageRoot } from "./package.ts";
import { shownPath } from "./reports/shown-path.ts";

export interface Caller {
  /** The path of the program, as Node.js was given it. */
  readonly program: string;
  /** The folder in which the user works. */
  readonly directory: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export function ownCommand(
  command:
    | "run"
    | "explore"
    | "fuzz"
    | "again"
    | "bench"
    | "load"
    | "check"
    | "client"
    | "stutter"
    | "init"
    | "accept" = "run",
  caller = currentCaller(),
): string {
  if (caller.env["npm_lifecycle_event"] === "start") {
    return command === "run" ? "npm start --" : `npm run -s idemproof -- ${command}`;
  }
  return `${programIn(caller)} ${command}`;
}

const MAIN = join(packageRoot, "dist", "harness", "cli", "main.js");

function currentCaller(): Caller {
  const [, program = ""] = process.argv;
  const directory = process.cwd();
  if (isMain(program)) return { program, directory, env: process.env };
  // Another program has called the API, so its path and its npm script would not run Idemproof.
  const link = join(packageRoot, "..", ".bin", "idemproof");
  return { program: isMain(link) ? link : MAIN, directory, env: {} };
}

function isMain(path: string): boolean {
  return existsSync(path) && realpathSync(path) === realpathSync(MAIN);
}

/**
 * Uses `npx idemproof` only where it is installed in this or a parent folder. Elsewhere npx would download a package of
 * that name.
 */
function programIn({ program, directory, env }: Caller): string {
  const folder = dirname(program);
  if (folder.endsWith(join("node_modules", ".bin")) && isWithin(directory, resolve(folder, "..", ".."))) {
    return "npx idemproof";
  }
  // Ignores PATH entries inside node_modules, because npx adds them for one command only.
  const isOnPath = !folder.split(sep).includes("node_modules") && (env["PATH"] ?? "").split(delimiter).includes(folder);
  return isOnPath ? "idemproof" : `node ${shellWord(shownPath(program, directory))}`;
}

function isWithin(directory: string, parent: string): boolean {
  return directory === parent || directory.startsWith(parent + sep);
}
