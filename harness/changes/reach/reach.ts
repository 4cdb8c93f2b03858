/**
 * Follows one edit to the requests that it can affect.
 *
 * Example: `const FEE = 3` changes. That line runs at startup, so the search continues at each use of `FEE`. A use in a
 * function that `POST /orders` ran selects that route. For a use in a function that never ran, the search continues at
 * its callers. If it ends in a statement such as `app.use(…)`, the edit may affect any route.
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
  /** Why the edit may affect every route. */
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

  /** Selects the requests that ran any function inside `piece`. Then searches the callers of those functions. */
  followFunctionsIn(piece: Piece, trail: Trail): void {
    for (const one of functionsIn(piece)) if (this.#hasRunAfterStart(one)) this.#addRuns(one, trail);
  }

  #hasRunAfterStart(scope: Piece): boolean {
    return [...this.evidence.runs.windowsOf(scope)].some(({ kind }) => kind !== "start");
  }

  /**
   * Whether a function may be startup code: it never ran while the service was answering a request. A run in the
   * background, between two requests, does not rule that out. A slow replica or worker may still be starting after the
   * test has begun.
   */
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
      // `#addRegistered` would take a method named like `onError` for a framework's error handler, and select all
      // routes. Skip that if the project's own code calls the method by name, because it is then an ordinary method.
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

  /**
   * Handles a function that is registered with a framework, such as an event listener: selects the routes that may
   * trigger it. For an error handler, selects all routes, even if only one route triggered the handler in the test.
   */
  #addRegistered(piece: Piece): void {
    // The name `catch` usually suggests an error handler for all routes. But in `settle().catch(…)`, it handles only
    // the errors of that one promise, so select nothing.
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
    // The service has not loaded this file, but may load it later, for example after an error. So continue the search
    // at the code that imports the file.
    for (const one of this.doubt ? [] : this.evidence.references.usersOfFile(piece.file))
      this.follow(one, { step: "user" });
  }

  #isFirst(piece: Piece, way: string): boolean {
    const ways = this.#followed.get(piece) ?? new Set<string>();
    this.#followed.set(piece, ways);
    return !ways.has(way) && Boolean(ways.add(way));
  }
}
