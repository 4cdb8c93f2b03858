/** Selects the routes that a changed source file can affect, whether the service has loaded it or not. */
import { moduleNameOf } from "../import-graph.ts";
import { concernsOfEdit, IN_FILE } from "../reach/edit-concerns.ts";
import { type Concern, type Evidence, unplaced } from "../reach/evidence.ts";
import { isCode } from "../syntax/languages.ts";

/**
 * The advice for a missing source map. It asks for an inline source map, because a loader that compiles at run time may
 * keep a separate map only in memory, where we cannot read it.
 */
const MAP_ADVICE = "without a source map. Let the compiler inline one, as `inlineSourceMap` in tsconfig.json does";
const HOOK_ADVICE = "It sees that only in Node.js and Python, if your start command keeps NODE_OPTIONS and PYTHONPATH";

/** Selects the requests for a changed file that the service loads or may import. */
export function concernsOfCode(file: string, evidence: Evidence): readonly Concern[] {
  const { code, runs, users } = evidence;
  if (code.isUnderstood(file)) return code.editsOf(file).flatMap((edit) => concernsOfEdit(edit, evidence));
  const own = runs.requestsOfFile(file);
  const requests = own.length > 0 ? own : users.importersOf(file).flatMap(runs.requestsOfFile);
  const tie = own.length > 0 ? IN_FILE : "which its code imports";
  return [{ change: file, requests, tie }, unplaced(file, "not parsed")];
}

/** Selects the requests that may have run the file, although their coverage does not show it. */
export function concernsOfUncovered(file: string, evidence: Evidence): readonly Concern[] {
  const { runs, coverage } = evidence;
  const [output] = isCode(file) && !runs.loadedFiles.has(file) ? runs.outputs : [];
  const [silent] = coverage.silentProcesses;
  const unseen = silent
    ? `and Idemproof cannot see which code ${silent} runs. ${HOOK_ADVICE}`
    : "and Idemproof saw none of the code that the route runs";
  const withoutMap = (compiled: string): string => `and it runs ${compiled} ${MAP_ADVICE}`;
  const tie = output ? withoutMap(output) : unseen;
  return [
    { change: file, requests: runs.uncovered, tie },
    ...outputsOf(file, evidence).map((one) => ({
      change: file,
      requests: runs.requestsOfFile(one),
      tie: withoutMap(one),
    })),
  ].filter(({ requests }) => requests.length > 0);
}

/** Guesses by name and package which loaded files without a source map were compiled from this file. */
export function outputsOf(file: string, { code, runs }: Evidence): readonly string[] {
  if (!isCode(file) || runs.loadedFiles.has(file)) return [];
  const outputs = runs.outputs.filter((one) => code.packageOf(one) === code.packageOf(file));
  const namesakes = outputs.filter((one) => moduleNameOf(one) === moduleNameOf(file));
  const hasSources = (): boolean => [...runs.loadedFiles].some((one) => code.packageOf(one) === code.packageOf(file));
  return namesakes.length > 0 || outputs.length === 0 || hasSources() ? namesakes : outputs;
}
