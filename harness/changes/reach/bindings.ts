/** Finds the definition behind an expression such as `config.policy.keyless`, following imports. */
import { isClass, ownerOf, type Piece, piecesAround, piecesIn, piecesRunWith, scopeOf } from "../syntax/piece.ts";
import { isOuterName } from "../syntax/python-values.ts";
import { isName, type Path } from "../syntax/values.ts";
import type { Evidence } from "./evidence.ts";

export interface Binding {
  /**
   * The code that declares the name: a definition, a loop, a function with that parameter, or an import of a library.
   */
  readonly piece: Piece;
  readonly name: string;
  /** The members that follow the name, such as `policy` and `keyless` in `config.policy.keyless`. */
  readonly rest: Path;
}

export const SELF = /^(this|self|cls)$/;

/** Finds the definition of an expression's first name, such as `config` in `config.fee`. Empty for a global name. */
export function bindingsOf(
  [name = "", ...rest]: Path,
  user: Piece,
  evidence: Evidence,
  via: readonly Piece[] = [],
): readonly Binding[] {
  const scopes = piecesAround(user).filter((one) => one === scopeOf(one) && !isOuterName(name, one));
  const find = (word: string) => scopes.map((scope) => declaring(word, scope)).find((all) => all.length > 0);
  return (find(name) ?? find("*") ?? []).flatMap((piece) => {
    if (via.includes(piece)) return [];
    const { files, name: imported } = evidence.code.importsOf(piece);
    if (piece.kind !== "import" || files.length === 0) return { piece, name, rest };
    const inFiles = (path: Path) =>
      files.flatMap((file) => bindingsOf(path, evidence.code.treeOf(file), evidence, [...via, piece]));
    if (piece.names.includes("*")) return inFiles([name, ...rest]);
    // Look for the name both among the module's exports and in its default export. In CommonJS, an import of the whole
    // module and an import of its default export give the same value.
    const ways = imported === "*" || imported === "default" ? [rest, ["default", ...rest]] : [[imported, ...rest]];
    const found = ways.flatMap(inFiles);
    return found.length > 0 ? found : { piece, name, rest };
  });
}

function declaring(name: string, scope: Piece): readonly Piece[] {
  return piecesRunWith(scope).filter(
    ({ kind, names, holds }) =>
      (kind !== "member" && names.includes(name)) || holds.some((one) => one.isDeclared && one.name === name),
  );
}

/** The functions of the project that a call may run. */
export function functionsCalled(callee: Path, user: Piece, evidence: Evidence): readonly Piece[] {
  const [root = "", method] = [callee[0], callee.slice(1).at(-1)];
  const bindings = bindingsOf(callee, user, evidence).filter(({ piece }) => piece.kind === "definition");
  const methodsOf = (owner: Piece | undefined, names: readonly (string | undefined)[]): readonly Piece[] =>
    owner ? piecesIn(owner).filter((one) => one.kind === "member" && names.includes(one.names[0])) : [];
  const defined = bindings.flatMap(({ piece, rest }) => {
    if (rest.length === 0) return isClass(piece) ? methodsOf(piece, ["constructor", "__init__"]) : piece;
    const makers = piece.calls.flatMap((chain) => bindingsOf(chain, piece, evidence)).map((one) => one.piece);
    return [piece, ...makers].flatMap((one) => methodsOf(one, [method]));
  });
  const own = SELF.test(root) && callee.length === 2 ? methodsOf(selfOf(user), [method]) : [];
  const found = [...defined, ...own].flatMap(({ children }) => children.filter(({ kind }) => kind === "function"));
  if (found.length > 0 || !isName(method)) return found;
  // No definition was found, as for `this.orders.save()` on an injected object, whose class is unknown. So look for a
  // function named `save` that ran in the same requests as the calling code.
  const { runs } = evidence;
  const requests = runs.requestsOf(scopeOf(user));
  const beside = runs.named(method).filter((one) => runs.requestsOf(one).some((request) => requests.includes(request)));
  return beside.length === 1 ? beside : [];
}

/** Finds the class or the object that `this` refers to in a piece of code. */
export function selfOf(piece: Piece): Piece | undefined {
  const method = piecesAround(scopeOf(piece)).find(({ kind }) => kind === "member");
  return method && ownerOf(method);
}
