/** The code of a repository, and how it has changed. Each file is parsed when it is first needed. */
import { posix } from "node:path";
import { grouped } from "../core/grouped.ts";
import { onceFor } from "../core/once-for.ts";
import type { Changes } from "./git-changes.ts";
import { type Edit, editsBetween } from "./syntax/edits.ts";
import { isCode, isPython, piecesOf } from "./syntax/languages.ts";
import { type Piece, piecesAround, piecesIn } from "./syntax/piece.ts";

const ENDING = /(\/(index|__init__))?\.([cm]?[jt]s|[jt]sx|py)$/;

export class ProjectCode {
  readonly changes: Changes;
  readonly files: readonly string[];
  readonly textOf = onceForFile((file) => this.changes.textOf(file) ?? "");
  readonly treeOf = onceForFile((file) => piecesOf(file, this.textOf(file)));
  readonly oldTreeOf = onceForFile((file) => piecesOf(file, this.changes.oldTextOf(file) ?? ""));
  readonly editsOf = onceForFile((file): readonly Edit[] =>
    this.changes.changed.includes(file) ? editsBetween(this.oldTreeOf(file), this.treeOf(file)) : [],
  );
  readonly #byName: ReadonlyMap<string, readonly string[]>;

  constructor(changes: Changes) {
    this.changes = changes;
    this.files = changes.files.filter(
      (file) => isCode(file) && !/(^|\/)node_modules\/|\.(min\.js|d\.[cm]?ts)$/.test(file),
    );
    this.#byName = grouped(this.files, moduleNameOf);
  }

  piecesOf(file: string): readonly Piece[] {
    return piecesIn(this.treeOf(file));
  }

  isUnderstood(file: string): boolean {
    return !this.treeOf(file).hasErrors && !this.oldTreeOf(file).hasErrors;
  }

  /** Whether this code was added since the Git merge base. Code that has only moved does not count as new. */
  isNew(piece: Piece): boolean {
    const [edits, around] = [this.editsOf(piece.file), piecesAround(piece)];
    const hasMoved = edits.some(
      ({ kind, piece: old }) =>
        kind === "removed" && old.parent === piece.parent && old.names.some((name) => piece.names.includes(name)),
    );
    return !hasMoved && edits.some((one) => one.kind === "added" && around.includes(one.piece));
  }

  /**
   * Finds the files that an import of `module` in the file `from` may load. For a path alias such as `@/orders`, it
   * returns each file whose path ends with `orders`.
   */
  filesOfModule(module: string, from: string): readonly string[] {
    const given = isPython(from) ? pythonPathOf(module) : module.replace(ENDING, "").replace(/\/index$/, "");
    const isRelative = given.startsWith(".");
    const path = isRelative
      ? posix.join(posix.dirname(from), given).replace(/\/$/, "").replace(/^\.$/, "index")
      : given.replace(/^[@~#$][\w-]*\/|^[@#]/, "");
    const files = (this.#byName.get(posix.basename(path)) ?? []).filter((file) => {
      const own = file.replace(ENDING, "");
      return (
        file !== from &&
        isPython(file) === isPython(from) &&
        (own === path || (!isRelative && own.endsWith(`/${path}`)))
      );
    });
    // Prefer files in the same project as the importing file, because two Python projects in one repository may each
    // have a package `app`.
    const own = files.filter(
      (file) => isPython(file) && from.startsWith(file.replace(ENDING, "").slice(0, -path.length)),
    );
    return own.length > 0 ? own : files;
  }

  /** Finds the files that an import loads. In Python, `from a import b` may load the file `a/b.py`. */
  readonly importsOf = onceFor((piece: Piece): { readonly files: readonly string[]; readonly name: string } => {
    const { modules, file, imported = "*" } = piece;
    const inner = isPython(file)
      ? modules.flatMap((one) => this.filesOfModule(`${one.replace(/\.?$/, ".")}${imported}`, file))
      : [];
    return inner.length > 0
      ? { files: inner, name: "*" }
      : { files: modules.flatMap((one) => this.filesOfModule(one, file)), name: imported };
  });

  /** Returns these files, and all files that they import directly or indirectly. */
  withImports(files: readonly string[], isFollowed = (_file: string): boolean => true): ReadonlySet<string> {
    const found = new Set(files);
    for (const file of found)
      for (const piece of isCode(file) ? this.piecesOf(file) : [])
        for (const one of this.importsOf(piece).files.filter(isFollowed)) found.add(one);
    return found;
  }
}

/** Returns the name with which an import path of this file ends, such as `orders` for `src/orders/index.ts`. */
export function moduleNameOf(file: string): string {
  return posix.basename(file.replace(ENDING, ""));
}

function pythonPathOf(module: string): string {
  const names = module.replace(/^\.+/, "");
  const dots = module.length - names.length;
  return (dots === 0 ? "" : `./${"../".repeat(dots - 1)}`) + names.replaceAll(".", "/");
}

export function onceForFile<Value>(compute: (file: string) => Value): (file: string) => Value {
  const known = new Map<string, Value>();
  return (file) => {
    if (!known.has(file)) known.set(file, compute(file));
    return known.get(file) as Value;
  };
}
