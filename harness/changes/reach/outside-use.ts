/** Decides whether a definition may matter even where no project code refers to it, because a framework uses it. */
import { declaredRoutesOf, methodsAmong } from "../syntax/declared-routes.ts";
import { functionsIn, isRemoved, type Piece, piecesIn, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import { bindingsOf } from "./bindings.ts";
import type { Evidence } from "./evidence.ts";
import { isRegistered, isSetting, onlyLogs } from "./roles.ts";

/** Matches calls that start background work or register something, as in `const timer = setInterval(job)`. */
const STARTS_WORK = /^(setInterval|setTimeout|use|on|listen|schedule|add_job|CronJob|Worker)$/;
/** Matches calls that change the configuration of a library. */
const SETS_UP = /^(set|patch|register|install|config(ure)?|enable|disable)([A-Z_]|$)/;

/**
 * Whether a definition may be used by code that we cannot see, such as a framework.
 * `isEdited` is true if the definition itself has changed, and false if it only uses something that has changed.
 */
export function isUsedElsewhere(piece: Piece, users: readonly Piece[], isEdited: boolean, evidence: Evidence): boolean {
  const { code, references, runs } = evidence;
  const hasRun = functionsIn(piece).some((one) => runs.requestsOf(one).length > 0);
  const isNew = code.isNew(piece);
  if (isSetting(piece)) return !isNew || references.usersOfMember(piece, "anywhere").length + users.length === 0;
  if (callsOf(piece).some((chain) => STARTS_WORK.test(chain.at(-1) ?? ""))) return !(hasRun && isEdited && isNew);
  // An exported function named like an HTTP method, such as `POST`, is a route handler in file-based routing.
  if (users.length > 0 || methodsAmong(piece.names).length > 0) return false;
  if ((isRegistered(piece) && !hasRun) || piece.awaits || callsOldValue(piece, evidence)) return true;
  if (isNew || isRemoved(piece))
    return piece.names.includes("default") && !hasRun && !piecesIn(piece).some(declaredRoutesOf);
  return scopeOf(piece).kind === "file" && (isEdited || mayBeEntryPoint(piece, evidence));
}

function callsOf(piece: Piece): Piece["calls"] {
  return piece.defines ? [] : piecesRunWith(piece).flatMap(({ calls }) => calls);
}

/**
 * Whether a definition calls code that is not new, and so may have a side effect on it. For example,
 * `const x = app.configure()` may change `app`, even if no code uses `x`.
 */
function callsOldValue(piece: Piece, evidence: Evidence): boolean {
  const called = callsOf(piece)
    .flatMap((chain) => bindingsOf(chain, piece, evidence))
    .map((one) => one.piece)
    .filter(({ kind }) => kind !== "import");
  const hasEffect = (one: Piece): boolean =>
    one.defines === "function"
      ? piecesIn(one).some(
          (part) =>
            part.kind === "statement" &&
            scopeOf(part).parent === one &&
            part.calls.length > part.writes.length &&
            !onlyLogs(part),
        )
      : !one.defines;
  const setsUp = callsOf(piece).some((chain) => chain.join() !== "set" && SETS_UP.test(chain.at(-1) ?? ""));
  return setsUp || called.some((one) => hasEffect(one) && !evidence.code.isNew(one));
}

function mayBeEntryPoint(piece: Piece, { references, runs }: Evidence): boolean {
  if (piece.names.includes("default") || functionsIn(piece).some((one) => runs.ranIn(one, "start"))) return true;
  return !piece.defines && references.usersOfFile(piece.file).length === 0;
}
