/**
 * A service whose code names its SQLite file would write to the developer's, and all environments would share it. So it
 * runs in a copy of its folder.
 */
import { isAside, type ProjectFiles } from "../../../detect/source/project-files.ts";
import { chained } from "../stacks/stack.ts";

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
  return /^tar -cf .*? && cd \$\{scratch\}/.exec(migration)?.[0];
}

/** Null: the code names no such file. */
export function scratchCopy(files: ProjectFiles, install = ""): ScratchCopy | null {
  const found = files.find(OWN_FILE);
  if (found === undefined || isAside(found.path)) return null;
  const linked = LINKED.filter((name) => files.has(name) || install.includes(`-d ${name} `));
  const excluded = [...linked.map((name) => `./${name}`), "./.git", "./reports", ...DATA];
  const entering = "cd ${scratch}";
  const making = chained(
    `tar -cf - ${excluded.map((one) => `--exclude ${one}`).join(" ")} . | tar -xf - -C \${scratch}`,
    ...linked.map((name) => `ln -s "$PWD/${name}" \${scratch}`),
    entering,
  );
  return { making: making ?? "", entering };
}
