/**
 * A service whose code names its SQLite file would write to the developer's, and all environments would share it. So it
 * runs in a copy of its folder.
 */
import { join } from "node:path";
import { isAside, type ProjectFiles } from "../../../detect/source/project-files.ts";
import { chained } from "../stacks/stack.ts";
import { hoistingFolders, pathBelow } from "../stacks/workspace.ts";

/** After `GetString(`, such a text is the key of a setting. */
const OWN_FILE = /(?<!\.Get\w*\()["'`](sqlite[\w+]*:\/\/\/|file:)?(\.\.?\/)*[\w/-]*\w\.(db|sqlite3?)["'`?]/;
const DATA = ["'*.db'", "'*.sqlite'", "'*.sqlite3'", "'*-wal'", "'*-shm'"];
/** They are large, and a link to them does as well. */
const LINKED = ["node_modules", ".venv", "venv", "env", "vendor"];

export interface ScratchCopy {
  /** The first steps of the migration. */
  readonly making: string;
  readonly entering: string;
}

/** The steps of a migration that make the copy. Undefined: it makes none. */
export function makingIn(migration: string): string | undefined {
  return /^(mkdir -p \S+ && )?tar -cf .*? && cd \$\{scratch\}\S*/.exec(migration)?.[0];
}

/** Null: the code names no such file. */
export function scratchCopy(files: ProjectFiles, install = ""): ScratchCopy | null {
  const found = files.find(OWN_FILE);
  if (found === undefined || isAside(found.path)) return null;
  const linked = LINKED.filter((name) => files.has(name) || install.includes(`-d ${name} `));
  const excluded = [...linked.map((name) => `./${name}`), "./.git", "./reports", ...DATA];
  // Node.js looks for packages in each folder above, so the copy keeps its place below those of its workspace.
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
