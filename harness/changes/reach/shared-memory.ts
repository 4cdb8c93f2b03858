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
 * The edited code may write a value in memory that other routes read. Continues the search for affected routes at the
 * code that reads such a value. `isReached` is false if no request can run the edited code.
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
    // If the code that reads the value is new, it is also analysed as a separate edit. So use the mode `further` for
    // that code: this mode adds the routes that it finds, but never falls back to selecting all routes.
    for (const one of readers)
      if (one !== writer) search.follow(one, { step: search.evidence.code.isNew(one) ? "further" : step });
  }
}

/**
 * Finds the in-memory values that a call writes, and returns the code that reads those values. The call to examine is
 * the last entry of `calls`. The earlier entries are the outer calls that led to it.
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
        // Skip reads inside the function that writes the value. A function that both writes and reads a value usually
        // manages a cache or a pool. One more call of such a function does not affect other routes.
        .filter((reader) => reader !== call && !piecesAround(reader).includes(called)),
    );
}

/** Whether a write only adds or removes an entry of a collection, in a function that several routes already use. */
function isRoutine({ path }: Write, called: Piece, { runs }: Evidence): boolean {
  const isGiven = called.names.some((name) => name === path[0] && !SELF.test(name));
  return path.at(-1) === ANY && !isGiven && new Set(runs.requestsOf(called).map(({ route }) => route)).size > 1;
}
