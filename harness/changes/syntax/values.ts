/** Language-independent facts about how a piece of code stores, passes, and changes values in memory. */

/** An expression as a list of steps: `a.b[c].d()` is `["a", "b", ANY, "d", RESULT]`. */
export type Path = readonly string[];

export const ANY = "[]";
export const RESULT = "()";

export interface Write {
  readonly path: Path;
  /**
   * True if the call changes memory only when its object is a collection. For example, `seen.add(…)` on a set changes
   * memory, but `session.add(…)` on a database session does not.
   */
  readonly needsCollection?: boolean;
}

export interface Held {
  /** The name of the variable or member that holds the value, or `RESULT` for a return value. */
  readonly name: string;
  /** The expressions from which the variable may get its value. For `const a = b ?? c`, they are `b` and `c`. */
  readonly paths: readonly Path[];
  /** The expressions from which the value was shallowly copied. For `const a = { ...b }`, that is `b`. */
  readonly copied?: readonly Path[];
  readonly isCollection?: boolean;
  /** True if a statement such as a loop declares the variable, as `for (const a of list)` declares `a`. */
  readonly isDeclared?: boolean;
}

export interface Call {
  readonly callee: Path;
  /** For each argument of the call, the expressions from which its value may come. */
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
