/** A saved harvest is valid only for the code that made it: a change to the service can lead an old test to a new write. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { orElse } from "../../../core/or-else.ts";
import type { Target } from "../../../model/target/target.ts";
import { isByproduct, treeAround } from "../../../service/migration/outside-code.ts";
import { projectOf } from "./test-files.ts";

/** Lock files stand for installed packages. Tools write the other entries. */
const SKIPPED = /^(node_modules|\.\w+_cache|\.coverage|\.tox|known\.json)$|\.tsbuildinfo$/;
/** A folder with one of these files is a Python environment, or holds the report of a run. */
const MARKS = ["pyvenv.cfg", "history.ndjson"];
const ENTRIES_MAX = 50_000;
/** A larger file counts with its size and time. */
const FILE_BYTES_MAX = 8 * 2 ** 20;

/** Changes with the command, the settings of the service, and each file of the repository. Undefined: too many files. */
export function projectDigestOf(target: Target, command: string): string | undefined {
  const { env = {}, files = {} } = target.file.start ?? {};
  const hash = createHash("sha256").update(
    JSON.stringify([command, ...[env, files].map((one) => Object.entries(one).sort())]),
  );
  const root = realpathSync(treeAround(realpathSync(projectOf(target))));
  const paths = new Set([root]);
  for (const path of paths) {
    if (paths.size > ENTRIES_MAX) return undefined;
    const facts = orElse(() => statSync(path), null);
    if (facts?.isDirectory() && (path === root || !MARKS.some((name) => existsSync(join(path, name)))))
      for (const entry of entriesIn(path)) paths.add(entry);
    if (!facts?.isFile()) continue;
    const content = facts.size > FILE_BYTES_MAX ? null : orElse(() => readFileSync(path), null);
    hash.update(`\0${relative(root, path)}\0`).update(content ?? `${facts.size} ${facts.mtimeMs}`);
  }
  return hash.digest("hex");
}

/** Follows symbolic links, because they may lead to code outside the repository. */
function entriesIn(folder: string): readonly string[] {
  return orElse(() => readdirSync(folder), [])
    .sort()
    .filter((name) => !SKIPPED.test(name) && !isByproduct(join(folder, name)))
    .flatMap((name) => orElse(() => [realpathSync(join(folder, name))], []));
}
