/** Finds which inputs of a migration have changed since an earlier one, and names them. */
import { isAbsolute, relative } from "node:path";
import { counted } from "../../core/counted.ts";
import { mapValues } from "../../core/map-values.ts";
import { changedKeys } from "../inputs/fingerprint.ts";
import { isWithin } from "../sandbox/paths.ts";
import { readNote } from "./archives.ts";
import { withRoot } from "./portable-inputs.ts";

/** A digest for each input, by its name. */
export type Digests = Readonly<Record<string, string>>;

/** What the cache notes about one migration. */
export interface Noted {
  readonly marks: Digests;
}

/** The newest migration comes first. A missing or damaged note has none. */
export async function notedIn<One extends Noted>(file: string): Promise<readonly One[]> {
  const note = await readNote(file);
  return Array.isArray(note) ? note.filter((one) => one?.marks) : [];
}

/** A mark shows a change, and is too short to identify a secret in its file. An archive's name has the whole digests. */
export function marksOf(digests: Digests): Digests {
  return mapValues(digests, (digest) => digest.slice(0, 3));
}

export function changedInputs(marks: Digests, now: Digests): readonly string[] {
  return changedKeys(marks, marksOf(now));
}

/** A file of the project is shown by its path from `directory`. */
export function shownInput(name: string, directory: string, root: string): string {
  const path = withRoot(name, root);
  return isAbsolute(path) && isWithin(path, [root]) ? relative(directory, path) : path;
}

export function changesInWords([first, ...others]: readonly string[]): string {
  return others.length > 0
    ? `${first} and ${counted(others.length, "other input")} have changed`
    : `${first} has changed`;
}
