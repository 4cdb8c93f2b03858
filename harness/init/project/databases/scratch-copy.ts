/**
 * Runs a service with a hard-coded SQLite path in a copy of its folder. Otherwise it would write to the developer's
 * file, and all environments would share that file.
 */
import { join } from "node:path";
import { isAside, type ProjectFiles } from "../../../service/source/project-files.ts";
import { chained } from "../stacks/stack.ts";
import { hoistingFolders, pathBelow } from "../stacks/workspace.ts";

/** Matches a hard-coded SQLite path. Excludes strings after `GetString(`, which are the keys of settings. */
const OWN_FILE = /(?<!\.Get\w*\()["'`](sqlite[\w+]*:\/\/\/|file:)?(\.\.?\/)*[\w/-]*\w\.(db|sqlite3?)["'`?]/;
const DATA = ["'*.db'", "'*.sqlite'", "'*.sqlite3'", "'*-wal'", "'*-shm'"];
/** These folders are large, so they are linked instead of copied. */
const LINKED = ["node_modules", ".venv", "venv", "env", "vendor"];

export interface ScratchCopy {
  /** The commands that make the copy. They are the first steps of the migration. */
  readonly making: string;
  readonly entering: string;
}

/** The steps of a migration that make the copy, or undefined if it makes none. */
export function makingIn(migration: string): string | undefined {
  return /^(mkdir -p \S+ && )?tar -cf .*? && cd \$\{scratch\}\S*/.exec(migration)?.[0];
}

/** Returns null if the code has no hard-coded SQLite path. */
export function scratchCopy(files: ProjectFiles, install = ""): ScratchCopy | null {
  const found = files.find(OWN_FILE);
  if (found === undefined || isAside(found.path)) return null;
  const linked = LINKED.filter((name) => files.has(name) || install.includes(`-d ${name} `));
  const excluded = [...linked.map((name) => `./${name}`), "./.git", "./reports", ...DATA];
  // The copy keeps its relative path within its workspace, because Node.js looks for packages in each parent folder.
  const above = hoistingFolders(files);
  const copy = join("${scratch}", pathBelow(files, above));
  const entering = `cd ${copy}`;
  const making = chained(
    above.length > 0 && `mkdir -p ${copy}`,
    `tar -cf - ${excluded.map((one) => `--exclude ${one}`).join(" ")} . | tar -xf - -C ${copy}`,
    ...linked.map((name) => `ln -s "$PWD/${name}" ${copy}`),
    ...above.map((up) => `ln -s "$PWD/${up}/node_modules" ${join(copy, up)}`),
    entering,
  );
  return { making: making ?? "", entering };
}
