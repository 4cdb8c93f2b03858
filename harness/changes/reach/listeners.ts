/** Finds the code that can trigger a registered callback, such as `audit` in `bus.on("failed", audit)`. */
import { type Piece, scopeOf } from "../syntax/piece.ts";
import type { Path } from "../syntax/values.ts";
import { bindingsOf } from "./bindings.ts";
import type { Evidence } from "./evidence.ts";
import { tablesDefinedBy } from "./roles.ts";
import type { Search } from "./search.ts";
import { followWrites, readersAfterCalls } from "./shared-memory.ts";
import { requestsUsing } from "./tables.ts";

const LISTENS = /^(\$?on|once|(add|prepend)_?\w*(listener|hook)|subscribe|connect|receiver|listens_for|on_?event)$/i;
const TAKES_JOBS = /^(work(er)?|process|consume|task|register\w*)$/i;
/**
 * Standard events of servers and processes. We need not search for code that triggers them, because the recorded
 * coverage already shows during which requests their listeners run.
 */
const PLAIN_EVENT =
  /^(SIG[A-Z\d]+|(before)?exit|startup|shutdown|listening|data|message|end|connect(ion)?|(on)?(request|response|send|ready|close)|pre(Handler|Parsing|Validation|Serialization))$/i;

/** If this piece of code registers a callback, continues the search at the code that can trigger the callback. */
export function followListener(piece: Piece, search: Search): void {
  const { evidence } = search;
  const event = piece.strings.find((text) => /^\w[\w.:-]*$/.test(text));
  followWrites(piece, "further", search);
  if (PLAIN_EVENT.test(event ?? "")) return;
  const callOf = (verbs: RegExp) =>
    piece.passes.find(({ callee, given }) => verbs.test(callee.at(-1) ?? "") && (given.length > 0 || piece.defines));
  // A task with a decorator such as `@app.task` is started through its function's name, as in `undo.delay()`. The
  // search for callers already finds that code, so skip the task here. The exception is a task with a string name, such
  // as `"orders.undo"`, because code can also start the task by that string.
  const call = callOf(LISTENS) ?? (piece.defines && !/[.:]/.test(event ?? "") ? undefined : callOf(TAKES_JOBS));
  const firing = [...readersAfterCalls([piece], evidence)];
  const given = call ? piece.passes.flatMap((one) => one.given.flat()) : [];
  const tables = given
    .flatMap((path) => bindingsOf(path, piece, evidence))
    .flatMap((one) => tablesDefinedBy(one.piece, evidence.tables));
  if (call && (!piece.defines || callOf(LISTENS))) {
    const mayFire = ({ strings: [other] }: Piece): boolean => !event || !other || !/^[\w.:-]*\w$/.test(other);
    firing.push(...usersOfValue(call.callee.slice(0, -1), piece, evidence).filter(mayFire));
    firing.push(...given.flatMap((path) => usersOfValue(path, piece, evidence)));
  }
  if (event && (call || (firing.length > 0 && !piece.defines))) firing.push(...piecesNaming(event, piece, evidence));
  const later = firing.filter(
    (one) => one !== piece && (scopeOf(one).kind !== "file" || (one.kind !== "statement" && !one.defines)),
  );
  search.add(requestsUsing(tables, evidence));
  for (const one of later) search.follow(one, { step: "further" });
  if (callOf(LISTENS) && (later.length + tables.length === 0 || /^(on)?(error|timeout)$/i.test(event ?? "")))
    search.addAll(piece, "listens to an event that any route may cause");
}

export function piecesNaming(event: string, { file }: Piece, { references }: Evidence): readonly Piece[] {
  return references.mentionsOf(event, file).filter(({ strings }) => strings.includes(event));
}

function usersOfValue(path: Path, user: Piece, evidence: Evidence): readonly Piece[] {
  return bindingsOf(path, user, evidence).flatMap(({ piece, rest }) =>
    piece.kind === "definition" && piece.defines !== "function" ? evidence.references.usersOf(piece, rest[0]) : [],
  );
}
