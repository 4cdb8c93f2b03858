/** Reads the env files that a project may load. */

import { readdirSync } from "node:fs";
import { basename, isAbsolute, join, relative } from "node:path";
import { orElse } from "../../../core/or-else.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { assignmentsIn, ENV_FILE, SAMPLE } from "../../../target-file/text/env-text.ts";
import { isChoice } from "./choices.ts";
import { isHarmless, upperName } from "./env-values.ts";

export interface Assignment {
  readonly name: string;
  readonly value: string;
  /** The file that contains the assignment, such as `.env`. */
  readonly file: string;
  /** False for a sample file, which no application reads. */
  readonly mayBeLoaded: boolean;
  /** The value selects behaviour, and is neither an address nor a secret. */
  readonly isChoice?: boolean;
}

/** Matches env files that an application loads only in another mode, or if its code names them. */
const OF_ANOTHER_MODE = /prod|stag|test|\bci\b|\bbak|backup|\bold/;

export function isEnvFile(name: string): boolean {
  return ENV_FILE.test(name);
}

/**
 * Files with higher precedence come first. `named` lists the files that the user gave. `commands` are the commands that
 * start the service. `asked` is a variable that a failed start has named.
 */
export function envAssignments(
  files: ProjectFiles,
  named: readonly string[],
  commands: string,
  asked?: string,
): readonly Assignment[] {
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
  const own = [...named, ...[...found, ...above].sort((one, other) => rankOf(one) - rankOf(other))];
  const shared = samplesAbove(files).filter((path) => !own.includes(path));
  const samples = [...own, ...shared]
    .filter((path) => SAMPLE.test(basename(path)))
    .map((path) => files.text(path))
    .join("\n");
  // A sample at the repository's root also has the variables of other services.
  const isMeant = (name: string): boolean =>
    name === asked ||
    files.sources.some(({ text }) => text.includes(name)) ||
    (name.includes("_") && files.find(new RegExp(`^\\s+${name.toLowerCase()}:`)) !== undefined);
  return [...own, ...shared].flatMap((file) =>
    assignmentsIn(files.text(file))
      .filter(([name]) => own.includes(file) || isMeant(name))
      .map(([name, value]) => ({
        name,
        value,
        file,
        mayBeLoaded: !SAMPLE.test(basename(file)) || named.includes(file),
        isChoice: isChoice(name, value, samples, files),
      })),
  );
}

/** Whether `init` may keep the value, and show it. */
export function isKept({ name, value, isChoice = false }: Assignment): boolean {
  return isChoice || isHarmless(upperName(name), value);
}

/** The sample files up to the repository's root, and in the folder from which `init` found the project. */
function samplesAbove({ above, directory }: ProjectFiles): readonly string[] {
  const start = isAbsolute(directory) ? [] : [relative(directory, ".")].filter((path) => path.endsWith(".."));
  return [...new Set([...above, ...start])].flatMap((folder) =>
    orElse(() => readdirSync(join(directory, folder)), [])
      .filter((name) => ENV_FILE.test(name) && SAMPLE.test(name) && !OF_ANOTHER_MODE.test(name))
      .map((name) => join(folder, name)),
  );
}
