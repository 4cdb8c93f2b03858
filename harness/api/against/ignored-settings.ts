/** Tells the local settings among Git-ignored files, which the base keeps, from what a build made of the branch's code. */
import { basename, join } from "node:path";
import type { Changes } from "../../journeys/changes/git-changes.ts";
import { entriesOf, projectText } from "../../service/machine/files.ts";
import { factsOf } from "../../service/sandbox/paths.ts";

const SETTINGS = /(^|\/)\.(env|npmrc)[^/]*$|\.(json|ya?ml|toml|ini|cfg|conf|env|properties|pem|key|crt|py)$/;
const PYTHON_FUNCTION = /^\s*(async )?def /m;
const PROGRAM = /\.([cm]?[jt]sx?|map|class|jar|dll|so|o|wasm|whl|tsbuildinfo)$/;
const BUILD_FOLDER =
  /^(_?build|dist|out|target|bin|obj|gen|_*generated_*|coverage|reports|\.idemproof)$|cache|\.egg-info$/;
/** A folder with more entries holds data or the output of a tool. */
const ENTRIES_MAX = 200;

/** Whether the file holds settings. One with code, or a copy of a changed file, may be a build result. */
export function isSetting(path: string, changes: Changes): boolean {
  return SETTINGS.test(path) && !isCode(path) && !isCopyOfChanged(path, changes);
}

/** The settings in an ignored folder, such as `certs/` or `instance/`. A folder with a build result has none. */
export function settingsIn(folder: string, changes: Changes): readonly string[] {
  if (!factsOf(folder)?.isDirectory()) return [];
  const paths = [folder];
  for (const path of paths) {
    const isFolder = factsOf(path)?.isDirectory();
    if (paths.length > ENTRIES_MAX || (isFolder ? BUILD_FOLDER.test(basename(path)) : isCode(path))) return [];
    if (isFolder) paths.push(...entriesOf(path).map(({ name }) => join(path, name)));
  }
  return paths.filter((path) => isSetting(path, changes));
}

function isCode(path: string): boolean {
  return path.endsWith(".py") ? PYTHON_FUNCTION.test(projectText(path)) : PROGRAM.test(path);
}

/** A copy under another name does not count, because `.env` often begins as a copy of `.env.example`. */
function isCopyOfChanged(path: string, { changed, textOf }: Changes): boolean {
  return changed.some((file) => basename(file) === basename(path) && textOf(file) === projectText(path));
}
