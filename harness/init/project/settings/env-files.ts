/** Reads the env files that a project may load. */

import { basename } from "node:path";
import type { ProjectFiles } from "../../../detect/source/project-files.ts";
import { assignmentsIn, ENV_FILE, SAMPLE } from "../../../target-file/text/env-text.ts";

export interface Assignment {
  readonly name: string;
  readonly value: string;
  /** The file that contains the assignment, such as `.env`. */
  readonly file: string;
  /** False for a sample file, which no application reads. */
  readonly mayBeLoaded: boolean;
}

/** Matches env files that an application loads only in another mode, or if its code names them. */
const OF_ANOTHER_MODE = /prod|stag|test|\bci\b|\bbak|backup|\bold/;

export function isEnvFile(name: string): boolean {
  return ENV_FILE.test(name);
}

/**
 * Files with higher precedence come first. `named` lists the files that the user gave. `commands` are the commands that
 * start the service.
 */
export function envAssignments(files: ProjectFiles, named: readonly string[], commands: string): readonly Assignment[] {
  const isNamed = (path: string): boolean =>
    commands.includes(basename(path)) || files.sources.some(({ text }) => text.includes(basename(path)));
  const isBuilt = /\.env\.(\$\{|\{|["'] *\+)/;
  const mode = process.env["NODE_ENV"] ?? "development";
  const isUsed = (path: string): boolean =>
    SAMPLE.test(path) ||
    !OF_ANOTHER_MODE.test(basename(path)) ||
    path.includes(mode) ||
    isNamed(path) ||
    files.find(isBuilt) !== undefined;
  // Include `.env` files in parent folders, because python-dotenv and similar loaders search there too.
  const above = ["../.env", "../../.env"].filter((path) => files.has(path) && files.find(/\.env\b|dotenv|decouple/));
  const found = files.paths.filter((path) => ENV_FILE.test(basename(path)) && isUsed(path));
  const rankOf = (path: string): number => 2 * Number(SAMPLE.test(path)) - Number(path.endsWith(".local"));
  return [...named, ...[...found, ...above].sort((one, other) => rankOf(one) - rankOf(other))].flatMap((file) =>
    assignmentsIn(files.text(file)).map(([name, value]) => ({
      name,
      value,
      file,
      mayBeLoaded: !SAMPLE.test(basename(file)) || named.includes(file),
    })),
  );
}
