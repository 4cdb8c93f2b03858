/** Finds the code that reads an in-memory value which an edit writes, as in `policy.keyless = true`. */
import { type Piece, piecesAround, piecesIn, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import { ANY, type Write } from "../syntax/values.ts";
import { functionsCalled, SELF } from "./bindings.ts";
import type { Evidence } from "./evidence.ts";
import type { Search, Trail } from "./search.ts";
import { SharedValues } from "./shared-values.ts";

/**
 * How many levels of calls to search for writes to memory. Two levels cover a setter and a wrapper around it. A deeper
 * search would reach caches that all routes share, and so select every route.
 */
const CALLS_MAX = 2;

/**
 * Continues the search at the code that reads what the edited code writes to memory.
 * `isReached` is false if no request can run the edited code.
 */
export function followEditedWrites(edited: Piece, isReached: boolean, search: Search): void {
  const { runs, references } = search.evidence;
  const scope = scopeOf(edited);
  const isAtStart = (one: Piece): boolean => scopeOf(one).kind === "file" || runs.ranIn(scopeOf(one), "start");
  const pieces = new Set(piecesIn(edited).filter((one) => isReached || isAtStart(one)));
  for (const one of pieces) {
    followWrites(one, "user", search);
    for (const reader of readersAfterCalls([one], search.evidence))
      search.follow(reader, { step: isAtStart(reader) && reader.kind === "statement" ? "user" : "further" });
    if (one.parent && /^(member|item|list)$/.test(one.kind) && !one.defines && !one.parent.defines)
      pieces.add(one.parent);
    if (one.kind === "definition" && !one.defines && scope.kind === "function")
      for (const user of references.usersOf(one)) pieces.add(user);
  }
  // Also follow all other writes in the edited function, because an edited condition may decide whether they happen.
  if (isReached && !isAtStart(edited)) for (const one of piecesIn(scope)) followWrites(one, "further", search);
}

export function followWrites(writer: Piece, step: Trail["step"], search: Search): void {
  for (const write of writer.writes) {
    const { readers, isGlobal } = new SharedValues(write, writer, [], search.evidence);
    if (isGlobal && step !== "further") search.addAll(writer, "changes a global value");
    // New code that reads the value is analysed as an edit of its own. So follow it with the step `further`, which does
    // not select all routes when in doubt.
    for (const one of readers)
      if (one !== writer) search.follow(one, { step: search.evidence.code.isNew(one) ? "further" : step });
  }
}

/**
 * Finds the in-memory values that a called function writes, and returns the code that reads them. `calls` is a chain of
 * nested calls, and its last entry calls that function.
 */
export function readersAfterCalls(calls: readonly Piece[], evidence: Evidence): readonly Piece[] {
  const call = calls.at(-1);
  if (call === undefined || calls.length > CALLS_MAX) return [];
  return call.passes
    .flatMap(({ callee }) => functionsCalled(callee, call, evidence))
    .flatMap((called) =>
      piecesRunWith(called)
        .flatMap((one) => [
          ...one.writes
            .filter((write) => !isRoutine(write, called, evidence))
            .flatMap((write) => [...new SharedValues(write, one, calls, evidence).readers]),
          ...readersAfterCalls([...calls, one], evidence),
        ])
        // Skip reads inside the function that writes the value.
        // Such a function manages a cache or a pool, and one more call of it changes nothing for other routes.
        .filter((reader) => reader !== call && !piecesAround(reader).includes(called)),
    );
}

/** Whether a write only adds or removes an entry of a collection, in a function that several routes already use. */
function isRoutine({ path }: Write, called: Piece, { runs }: Evidence): boolean {
  const isGiven = called.names.some((name) => name === path[0] && !SELF.test(name));
  return path.at(-1) === ANY && !isGiven && new Set(runs.requestsOf(called).map(({ route }) => route)).size > 1;
}
