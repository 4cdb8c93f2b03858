/**
 * Follows one edit to the requests that it can change.
 *
 * Take `const FEE = 3`. It runs at the start, so the search goes on to each piece that uses `FEE`. One is in a function
 * that `POST /orders` ran, which selects that route. One is in a function that never ran, so the search goes on to its
 * callers. If a path ends in a statement such as `app.use(…)`, the edit may concern any route.
 */
import type { CoveredRequest } from "../../model/target/selection.ts";
import { declaredRoutesOf } from "../syntax/declared-routes.ts";
import { functionsIn, isClass, ownerOf, type Piece, scopeOf } from "../syntax/piece.ts";
import { callersOf, callsNamesake, isDispatch, untakenCallsAbove } from "./callers.ts";
import { declaredRequests } from "./declared-requests.ts";
import type { Evidence } from "./evidence.ts";
import { requestsWithJobs } from "./jobs.ts";
import { followListener } from "./listeners.ts";
import { followDefinition, followImport, followMember } from "./named-pieces.ts";
import { onlyAddsNewCode } from "./new-code.ts";
import { isRegistered, mayHandleErrors, onlyLogs } from "./roles.ts";
import type { Search, Trail } from "./search.ts";
import { followWrites } from "./shared-memory.ts";
import { followStored } from "./stored-functions.ts";

export class Reach implements Search {
  readonly evidence: Evidence;
  readonly requests = new Set<CoveredRequest>();
  /** Why the edit may concern any route. */
  doubt: string | undefined;
  readonly #followed = new Map<Piece, Set<string>>();

  constructor(evidence: Evidence) {
    this.evidence = evidence;
  }

  add(requests: readonly CoveredRequest[]): void {
    for (const one of requests) this.requests.add(one);
  }

  addAll({ file, line }: Piece, because: string): void {
    const { runs, startScripts } = this.evidence;
    if (runs.loadedFiles.has(file) || startScripts.has(file)) this.doubt ??= `${file}:${line} ${because}`;
  }

  follow(piece: Piece | undefined, trail: Trail): void {
    if (piece === undefined || this.doubt !== undefined || !this.#isFirst(piece, `${trail.step} ${trail.member}`))
      return;
    const { runs } = this.evidence;
    const scope = scopeOf(piece);
    const hasRun = this.#hasRunAfterStart(scope);
    if (hasRun) this.#addRuns(scope, trail);
    if (hasRun) followWrites(piece, "further", this);
    if (scope.kind === "file" || runs.ranIn(scope, "start"))
      this.#followAtStart(piece, hasRun && !this.#mayBeSetup(scope) ? { step: "further" } : trail);
    else if (!hasRun) this.follow(scope.parent, { step: trail.step });
  }

  /** Follows the functions of a piece that have run. */
  followFunctionsIn(piece: Piece, trail: Trail): void {
    for (const one of functionsIn(piece)) if (this.#hasRunAfterStart(one)) this.#addRuns(one, trail);
  }

  #hasRunAfterStart(scope: Piece): boolean {
    return [...this.evidence.runs.windowsOf(scope)].some(({ kind }) => kind !== "start");
  }

  /** A slow replica or worker may still be starting during the first requests. */
  #mayBeSetup(scope: Piece): boolean {
    return !this.evidence.runs.ranIn(scope, "request");
  }

  #addRuns(ran: Piece, { step }: Trail): void {
    const { evidence } = this;
    const requests = requestsWithJobs(ran, evidence);
    this.add(requests ?? []);
    if (step === "further") return;
    if (requests === undefined) this.addAll(ran, "runs without a request");
    if (!this.#isFirst(ran, "callers")) return;
    const callers = callersOf(ran, evidence);
    const isCalledByName = callers.some(
      (one) => !one.calls.some(([root]) => root === "super") && this.#hasRunAfterStart(scopeOf(one)),
    );
    for (const call of callers) {
      const caller = scopeOf(call);
      const isAtStart =
        caller.kind === "file" || (evidence.runs.ranIn(caller, "start") && !this.#hasRunAfterStart(caller));
      if (isAtStart) followStored(call, ran, isCalledByName, this);
      // A method that the project calls itself is no hook of a framework, whatever its name.
      if (isAtStart && call === ran.parent && isClass(ownerOf(call)) && isCalledByName && call.names[0] !== "catch")
        continue;
      if (isAtStart) this.#addRegistered(call);
      else if (isDispatch(call, ran, callers, evidence)) continue;
      else if (call === ran.parent && this.#hasRunAfterStart(caller)) this.#addRuns(caller, { step });
      else if (ran.parent?.kind !== "member" || !callsNamesake(call, ran.parent, evidence))
        this.follow(call, { step: "further" });
    }
    for (const call of untakenCallsAbove(ran, evidence)) this.follow(call, { step: "further" });
    if (ran.parent && isRegistered(ran.parent)) this.#addRegistered(ran.parent);
  }

  /** One refusal in the test runs an error handler, but each route needs it. */
  #addRegistered(piece: Piece): void {
    // A job that first runs at the start registers nothing with `settle().catch(…)`.
    if (this.#hasRunAfterStart(scopeOf(piece)) && piece.calls[0]?.join(".") === ".catch") return;
    const declared = declaredRoutesOf(piece);
    if (declared) this.add(piece.defines ? [] : declaredRequests(piece, declared, this.evidence));
    else if (
      mayHandleErrors(piece) ||
      piece.uses.some((chain) => /error|exception/i.test(chain.at(-1) ?? "") && piece.kind === "statement")
    )
      this.addAll(piece, "may handle the errors of any route");
    else followListener(piece, this);
  }

  #followAtStart(piece: Piece, trail: Trail): void {
    const { evidence } = this;
    const declared = declaredRoutesOf(piece);
    if (declared) this.add(declaredRequests(piece, declared, evidence));
    if (declared && !piece.defines) return;
    const [{ kind, parent }, { step }] = [piece, trail];
    if (kind === "import") followImport(piece, trail, this);
    else if (kind === "definition") followDefinition(piece, trail, this);
    else if (kind === "member") followMember(piece, trail, this);
    else if (kind === "return") this.follow(scopeOf(piece).parent, { step });
    else if (kind === "statement" && step === "further") this.#addRegistered(piece);
    else if (kind === "statement") this.#followStatement(piece);
    else if (kind !== "item" || (step !== "further" && !onlyAddsNewCode(piece, evidence)))
      this.follow(parent, { step });
  }

  #followStatement(piece: Piece): void {
    if (onlyLogs(piece) || onlyAddsNewCode(piece, this.evidence)) return;
    this.addAll(piece, "runs at the start");
    // The service may load this file later, as on an error path.
    for (const one of this.doubt ? [] : this.evidence.references.usersOfFile(piece.file))
      this.follow(one, { step: "user" });
  }

  #isFirst(piece: Piece, way: string): boolean {
    const ways = this.#followed.get(piece) ?? new Set<string>();
    this.#followed.set(piece, ways);
    return !ways.has(way) && Boolean(ways.add(way));
  }
}
