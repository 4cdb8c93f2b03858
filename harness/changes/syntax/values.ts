/** How a piece handles values in memory, in the same terms for each language. */

/** The way to a value: `a.b[c].d()` is `["a", "b", ANY, "d", RESULT]`. */
export type Path = readonly string[];

export const ANY = "[]";
export const RESULT = "()";

export interface Write {
  readonly path: Path;
  /** `seen.add(…)` changes memory, but `session.add(…)` does not. */
  readonly needsCollection?: boolean;
}

export interface Held {
  /** A variable, a member, or `RESULT` for a returned value. */
  readonly name: string;
  /** The values for which it may be another name. */
  readonly paths: readonly Path[];
  /** The values of which it is a shallow copy. */
  readonly copied?: readonly Path[];
  readonly isCollection?: boolean;
  /** The piece declares this variable, as a loop does. */
  readonly isDeclared?: boolean;
}

export interface Call {
  readonly callee: Path;
  /** The values that each argument may be. */
  readonly given: readonly (readonly Path[])[];
}

export interface ValueFacts {
  readonly writes: Write[];
  readonly holds: Held[];
  readonly passes: Call[];
}

const CHANGING_METHOD =
  /^(push|(un)?shift|splice|copyWithin|append(left)?|pop(left|item)?|setdefault|discard|__setitem__|off|remove\w*[lL]isteners?)$/;
const COMMON_METHOD = /^(set|add|delete|clear|(\w+_)?update|insert|remove|extend|sort|reverse|fill)$/;
const CHANGES_ARGUMENT =
  /^((Object|Reflect)\.(assign|set\w*|de\w+Propert\w+|freeze)|(set|del)attr|(_|lodash)\.(merge|assign|set|unset|pull|remove|defaults))$/;

export function noteCall({ passes, writes }: ValueFacts, callee: Path, given: Call["given"]): void {
  passes.push({ callee, given });
  const method = callee.slice(1).at(-1) ?? "";
  if (CHANGES_ARGUMENT.test(callee.join("."))) writes.push(...(given[0] ?? []).map((one) => ({ path: [...one, ANY] })));
  else if (CHANGING_METHOD.test(method) || COMMON_METHOD.test(method))
    writes.push({
      path: [...callee.slice(0, -1).filter((step) => step !== "__dict__"), ANY],
      needsCollection: COMMON_METHOD.test(method) && !/^(environ|__dict__)$/.test(callee.at(-2) ?? ""),
    });
}

export function isName(step: string | undefined): step is string {
  return step !== undefined && step !== ANY && step !== RESULT;
}
