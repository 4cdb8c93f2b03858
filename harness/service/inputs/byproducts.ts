/** Recognises the files that change between runs although the service stays the same. */

import { holdsOnlyRuns, isSavedOutput, isTargetFile } from "../own-files.ts";

const BYPRODUCT =
  /\/(\.git|\.github|\.idemproof|__pycache__|reports\/latest)(\/|$)|\/(\.gitignore|[^/]+\.(routes\.yaml|log|md))$/;
const OF_TOOLS =
  /\/(\.DS_Store|\.idea|\.vscode|\.\w+_cache|\.coverage)(\/|$)|(\.sw[op]|~|\.tsbuildinfo|\/known\.json)$/;

/**
 * Whether Idemproof, an editor, or a tool writes this file between runs. Such a file is an input only if the migration
 * reads it.
 */
export function isByproduct(path: string): boolean {
  if (BYPRODUCT.test(path) || OF_TOOLS.test(path) || isSavedOutput(path)) return true;
  if (/\/target[\w.-]*$/.test(path) && isTargetFile(path)) return true;
  const [reports] = /^.*?\/reports(\/[^/]+|$)/.exec(path) ?? [];
  return reports !== undefined && holdsOnlyRuns(reports);
}
