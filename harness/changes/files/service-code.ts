/** Selects the routes that a changed JavaScript, TypeScript, or Python file can affect. */
import { posix } from "node:path";
import { type Concern, type Evidence, inDoubt } from "../reach/evidence.ts";
import { followLastingSql } from "../reach/lasting-sql.ts";
import { Reach } from "../reach/reach.ts";
import { isRegistered } from "../reach/roles.ts";
import { followEditedWrites } from "../reach/shared-memory.ts";
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import type { Edit } from "../syntax/edits.ts";
import { type Piece, piecesAround, piecesIn } from "../syntax/piece.ts";
import { isInstalledCopy } from "./other-projects.ts";

/**
 * The advice for a missing source map. It asks for an inline source map, because a loader that compiles at run time may
 * keep a separate map only in memory, where we cannot read it.
 */
const MAP_ADVICE = "Let the compiler inline one, as `inlineSourceMap` in tsconfig.json does";

export function concernsOfCode(file: string, evidence: Evidence): readonly Concern[] {
  const { code, runs } = evidence;
  const doubt = doubtAbout(file, evidence);
  if (doubt !== undefined) return [inDoubt(file, doubt)];
  if (!runs.loadedFiles.has(file) && evidence.references.usersOfFile(file).length === 0)
    return [{ change: file, requests: [] }];
  const concerns = code.editsOf(file).map((edit) => concernOf(edit, evidence));
  if (!runs.loadedFiles.has(file))
    return concerns.map((one) => (one.doubt || one.requests.length > 0 ? one : { ...one, change: file }));
  return [...concerns, { change: file, requests: runs.unseenRequests }].filter(
    (one) => one.change !== file || one.requests.length > 0,
  );
}

function doubtAbout(file: string, evidence: Evidence): string | undefined {
  const { code, runs, coverage, startScripts, references } = evidence;
  const [silent] = coverage?.silentProcesses ?? [];
  if (silent !== undefined) return `the ${silent} reports no coverage`;
  if (runs.loadedFiles.has(file)) return code.isUnderstood(file) ? undefined : "its syntax was not understood";
  if (runs.outputOf(file)) return `the service runs ${runs.outputOf(file)} without a source map. ${MAP_ADVICE}`;
  if (startScripts.has(file)) return "it runs before the start";
  if (isInstalledCopy(file, evidence)) return "the service runs an installed copy of it";
  if (references.usersOfFile(file).length > 0)
    return code.isUnderstood(file) ? undefined : "its syntax was not understood";
  return mayLoadByName(file, evidence) ? "the service may load it by a computed name" : undefined;
}

/**
 * Whether the service may load this file dynamically, as in `require("./jobs/" + name)`. We assume so if the file is
 * not new and the service loads other files from its folder. We also assume so if the service's code builds a path into
 * that folder.
 */
function mayLoadByName(file: string, { code, runs }: Evidence): boolean {
  const folder = posix.dirname(file);
  const starts = ["/${", '/"', "/'", ".{", '."', ".'"].map((end) => posix.basename(folder) + end);
  const isOld = code.changes.oldTextOf(file) !== undefined;
  return [...runs.loadedFiles].some((one) =>
    posix.dirname(one) === folder ? isOld : folder !== "." && starts.some((start) => code.textOf(one).includes(start)),
  );
}

function concernOf({ kind, piece, was }: Edit, evidence: Evidence): Concern {
  const reach = new Reach(evidence);
  const trail = { step: "edit" } as const;
  reach.follow(piece, trail);
  // If the edit removed a decorator, also analyse the old code. Only the old code shows what the decorator affected.
  if (was?.decorators.some((one) => !piece.decorators.includes(one)))
    reach.follow({ ...was, parent: piece.parent }, trail);
  if (kind === "added") {
    reach.followFunctionsIn(piece, trail);
    const runsAtStart = ({ parent }: Piece): boolean =>
      parent?.kind === "function" && evidence.runs.ranIn(parent, "start");
    for (const one of piecesIn(piece)) if (runsAtStart(one) || isRegistered(one)) reach.follow(one, trail);
  }
  const isReached = reach.requests.size > 0;
  for (const one of was ? [piece, { ...was, parent: piece.parent }] : [piece]) {
    followEditedWrites(one, isReached, reach);
    if (isReached) followLastingSql(one, reach);
  }
  return { change: placeOf(piece), requests: [...reach.requests], doubt: reach.doubt };
}

/** Formats the location of a piece of code, such as `src/orders.js:12 (ship)`. */
function placeOf(piece: Piece): string {
  const around = piecesAround(piece);
  const inner =
    around.find((one) => one.defines !== undefined || declaredRoutesOf(one)) ??
    around.findLast(({ kind }) => kind === "definition");
  const routes = inner && declaredRoutesOf(inner);
  // Name an anonymous handler by its HTTP method, as in `POST handler`. Omit the route's path, because the code here
  // may show only a part of it: a router can add a prefix.
  const name = inner?.names[0] ?? (routes && `${routes.methods.join(", ") || "route"} handler`);
  return `${piece.file}:${piece.line}${name ? ` (${name})` : ""}`;
}
