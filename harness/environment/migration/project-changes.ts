/** What a migration has changed in the copy of the project, such as a build or a JSON store. The other copies get the same. */
import { lstatSync, readdirSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import { tar } from "../databases/snapshots.ts";
import type { Reaper } from "../process/reaper.ts";

/** By path below the base of a copy: a text that changes with the file. */
type Stamps = Map<string, string>;

export interface ProjectChanges {
  /** Removed or replaced. */
  readonly outdated: readonly string[];
  /** Of what was written. Null: nothing was. */
  readonly archive: string | null;
}

/** Each environment makes its own. They often hold the path of their copy. */
const CACHE = /\/(__pycache__|node_modules\/\.cache)$/;

export function stampsIn(base: string, folder = ".", stamps: Stamps = new Map()): Stamps {
  // A process that the migration has left may remove a file meanwhile.
  for (const entry of orElse(() => readdirSync(join(base, folder), { withFileTypes: true }), [])) {
    const path = `${folder}/${entry.name}`;
    if (CACHE.test(path) || entry.isSocket()) continue;
    if (entry.isDirectory()) stampsIn(base, path, stamps.set(path, "folder"));
    else {
      const facts = lstatSync(`${base}/${path}`, { throwIfNoEntry: false });
      if (facts) stamps.set(path, `${facts.ctimeMs} ${facts.mtimeMs} ${facts.size}`);
    }
  }
  return stamps;
}

/** Null: nothing has changed. */
export async function saveChanges(
  reaper: Reaper,
  base: string,
  before: Stamps,
  log: string,
): Promise<ProjectChanges | null> {
  const after = stampsIn(base);
  const differing = (one: Stamps, other: Stamps) => [...one.keys()].filter((path) => one.get(path) !== other.get(path));
  const [outdated, written] = [differing(before, after), differing(after, before)];
  if (written.length === 0) return outdated.length === 0 ? null : { outdated, archive: null };
  const folder = await reaper.makeDirectory("idemproof-snapshots-");
  const [list, archive] = [join(folder, "list"), join(folder, "project")];
  await writeFile(list, written.map((path) => `${path}\0`).join(""));
  await tar(reaper, ["-cf", archive, "--no-recursion", "--null", "-T", list], base, log);
  return { outdated, archive };
}

export async function applyChanges(reaper: Reaper, base: string, changes: ProjectChanges, log: string): Promise<void> {
  for (const path of changes.outdated) await rm(join(base, path), { recursive: true, force: true });
  if (changes.archive !== null) await tar(reaper, ["-xpf", changes.archive], base, log);
}
