/**
 * Traces a write through aliases, parameters, and return values to the values that outlive a request. Then finds the
 * code that reads those values.
 */
import { isPython } from "../syntax/languages.ts";
import {
  functionsIn,
  isClass,
  ownerOf,
  type Piece,
  piecesAround,
  piecesIn,
  piecesRunWith,
  scopeOf,
} from "../syntax/piece.ts";
import { ANY, isName, type Path, RESULT, type Write } from "../syntax/values.ts";
import { type Binding, bindingsOf, functionsCalled, SELF, selfOf } from "./bindings.ts";
import { callersOf } from "./callers.ts";
import type { Evidence } from "./evidence.ts";

/** Limits the length of a traced expression, because `node = node.next` would make it grow forever. */
const STEPS_MAX = 8;
/** Names of application-wide objects that a framework attaches to each request, as in `request.app.state`. */
const OF_APPLICATION = /^(app|server|config|settings)$/;
const GIVES_ENTRY = /^(get|at|find(Last)?|values|items|entries|setdefault)$/;
/** Flask's global names whose values belong to a single request. */
const OF_REQUEST = /^(g|request|session|current_user)$/;

export class SharedValues {
  readonly readers = new Set<Piece>();
  /** True if the written value belongs to a library or the runtime, as `process.env` does. Its readers are unknown. */
  isGlobal = false;
  readonly #evidence: Evidence;
  readonly #needsCollection: boolean;
  readonly #calls: readonly Piece[];
  readonly #traced = new Map<Piece, Set<string>>();

  /**
   * `writer` is the code that writes the value, and `calls` is the chain of calls that leads to `writer`. A write to a
   * parameter changes the argument that a caller has passed. If `calls` is not empty, only the arguments of those calls
   * are traced, and other callers are ignored.
   */
  constructor({ path, needsCollection = false }: Write, writer: Piece, calls: readonly Piece[], evidence: Evidence) {
    this.#evidence = evidence;
    this.#needsCollection = needsCollection;
    this.#calls = calls;
    this.#trace(path, writer);
  }

  #trace(path: Path, user: Piece): void {
    const traced = this.#traced.get(user) ?? new Set();
    if (path.length > STEPS_MAX || traced.has(path.join())) return;
    this.#traced.set(user, traced.add(path.join()));
    const [root = "", ...rest] = path;
    if (path.includes(RESULT)) this.#traceResult(path, user);
    else if (SELF.test(root)) this.#traceField(rest, user);
    else {
      const bindings = bindingsOf(path, user, this.#evidence);
      for (const one of bindings) this.#traceBinding(one, user);
      const isGlobal =
        bindings.length === 0
          ? /^(global|process$|[A-Z])/.test(root)
          : bindings.some(({ piece }) => piece.kind === "import");
      this.isGlobal ||= isGlobal && !this.#needsCollection && !OF_REQUEST.test(root);
    }
  }

  #traceResult(path: Path, user: Piece): void {
    const [callee, rest] = [path.slice(0, path.indexOf(RESULT)), path.slice(path.indexOf(RESULT) + 1)];
    for (const called of functionsCalled(callee, user, this.#evidence)) {
      this.#traceHeld(piecesRunWith(called), RESULT, rest);
      const isCached = called.parent?.decorators.some((one) => /cache$/.test(one));
      if (isCached && this.#mayChange(rest, called)) this.#addMemberReaders(rest, called);
      if (isCached && !rest.some(isName) && !this.#needsCollection) this.#add(callersOf(called, this.#evidence));
    }
    const receiver = callee.slice(0, -1);
    if (!GIVES_ENTRY.test(callee.at(-1) ?? "")) return;
    if (bindingsOf(receiver, user, this.#evidence).some((one) => isCollection([one.name, ...one.rest], one.piece)))
      this.#trace([...receiver, ANY, ...rest], user);
  }

  #traceBinding({ piece, name, rest }: Binding, user: Piece): void {
    const scope = scopeOf(piece);
    if (rest.length > 0) this.#traceHeld(piecesRunWith(scope), name, rest);
    if (rest.length > 0 && piece.kind === "function") this.#traceParameter({ piece, name, rest });
    const isShared = scope.kind === "file" || (scope !== scopeOf(user) && this.#ranOnlyAtStart(scope));
    if (!isShared || piece.kind === "import" || !this.#mayChange([name, ...rest], piece)) return;
    const member = isName(rest[0]) && !/^(length|prototype)$/.test(rest[0]) ? rest[0] : undefined;
    if (piece.kind === "definition") this.#add(this.#evidence.references.usersOf(piece, member));
    else this.#add(piecesIn(piece).filter(({ uses }) => uses.some(([root]) => root === name)));
    if (piece.kind === "function" || isClass(piece)) this.#addMemberReaders(rest, piece);
  }

  #traceHeld(pieces: readonly Piece[], name: string, rest: Path): void {
    for (const piece of pieces)
      for (const { paths, copied = [] } of piece.holds.filter((one) => one.name === name)) {
        for (const path of [...paths, ...(rest.length > 1 ? copied : [])]) this.#trace([...path, ...rest], piece);
        if (rest.length > 1) this.#traceHeld(piecesRunWith(piece).slice(1), rest[0] ?? "", rest.slice(1));
      }
  }

  #traceParameter({ piece, name, rest }: Binding): void {
    const { parent, names } = piece;
    const index = names.filter((one) => !SELF.test(one)).indexOf(name);
    const owner = parent && /^(constructor|__init__)$/.test(parent.names[0] ?? "") ? ownerOf(parent) : parent;
    const isOnWay =
      this.#calls.length > 0 && !piecesAround(this.#calls[0]).includes(piece) && !this.#ranOnlyAtStart(piece);
    for (const call of isOnWay ? this.#calls : callersOf(piece, this.#evidence))
      for (const { given } of call.passes.filter(({ callee }) => owner?.names.includes(callee.at(-1) ?? ""))) {
        for (const path of given[index] ?? []) this.#trace([...path, ...rest], call);
        this.#traceHeld(piecesRunWith(call).slice(1), name, rest);
      }
    for (const { callee } of parent?.passes ?? [])
      if (parent && /^(forEach|map)$/.test(callee.at(-1) ?? ""))
        this.#trace([...callee.slice(0, -1), ANY, ...rest], parent);
    if (!this.#needsCollection && [name, ...rest.slice(0, -1)].some((step) => OF_APPLICATION.test(step)))
      this.#addMemberReaders(rest, piece);
  }

  #traceField(path: Path, user: Piece): void {
    const [owner, [field = "", ...rest]] = [selfOf(user), path];
    if (owner === undefined) return;
    if (rest.length > 0) this.#traceHeld(piecesIn(owner), field, rest);
    const isOfClass = isPython(user.file)
      ? scopeOf(user).names[0] === "cls" ||
        (rest.length > 0 &&
          piecesRunWith(owner).some((one) => one.kind === "member" && !one.defines && isCollection([field], one)))
      : scopeOf(user).code.includes("static:true");
    // Ignore a write in a constructor, because no other code has the new object yet.
    const isFresh = rest.length === 0 && /^(constructor|__init__)$/.test(scopeOf(user).parent?.names[0] ?? "");
    if (isFresh || !(isOfClass || this.#isSingleton(owner)) || !this.#mayChange(path, owner)) return;
    if (rest.some(isName)) this.#addMemberReaders(rest, owner);
    else this.#add(this.#evidence.references.usersOfField(field, owner));
  }

  #isSingleton(owner: Piece): boolean {
    const isAtStart = (one: Piece): boolean => scopeOf(one).kind === "file" || this.#ranOnlyAtStart(scopeOf(one));
    if (!isClass(owner)) return isAtStart(owner);
    const isMade = (one: Piece): boolean => one.calls.some((chain) => owner.names.includes(chain.at(-1) ?? ""));
    return (
      owner.decorators.some((one) => /^(injectable|controller|resolver|service|singleton)$/i.test(one)) ||
      functionsIn(owner).some(
        (one) => /^(constructor|__init__)$/.test(one.parent?.names[0] ?? "") && this.#ranOnlyAtStart(one),
      ) ||
      this.#evidence.references.usersOf(owner).some((one) => scopeOf(one).kind === "file" && isMade(one))
    );
  }

  #ranOnlyAtStart(scope: Piece): boolean {
    return this.#evidence.runs.ranIn(scope, "start") && !this.#evidence.runs.ranIn(scope, "request");
  }

  #mayChange(path: Path, { file }: Piece): boolean {
    return !this.#needsCollection || isCollection(path, this.#evidence.code.treeOf(file));
  }

  #addMemberReaders(path: Path, { file }: Piece): void {
    const name = path.findLast(isName);
    if (name !== undefined)
      this.#add(this.#evidence.references.mentionsOf(name, file).filter(({ uses }) => uses.flat().includes(name)));
  }

  #add(readers: readonly Piece[]): void {
    for (const one of readers) this.readers.add(one);
  }
}

function isCollection(path: Path, within: Piece): boolean {
  const name = path.findLast(isName);
  return piecesIn(within).some(({ holds }) => holds.some((one) => one.isCollection && one.name === name));
}
