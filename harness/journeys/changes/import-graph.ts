/** Says which files import which. It searches their text, because parsing a whole service takes too long. */
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { grouped } from "../../core/grouped.ts";
import { onceForFile, type ProjectCode } from "./project-code.ts";
import { isCode, isPython } from "./syntax/languages.ts";
import type { SyntaxNode } from "./syntax/syntax-node.ts";

const ENDING = /(\/(index|__init__))?\.([cm]?[jt]s|[jt]sx|py)$/;
const TYPE_IMPORT = /^(import|export) type [^"';]*["'][^"'\n]*["']/gm;
/** Matches an imported module, or any relative path, as in `new Worker("./job.js")`. */
const JAVASCRIPT_MODULE = /(?<=\b(?:from|import|require)[\s(]{0,20}["'])[^"'\s]+|(?<=["'])\.\.?\/[^"'\s]+/g;
const PYTHON_IMPORT = /^[ \t]*(?:from +([\w.]+) +)?import +(\([^)]*\)|.*)/gm;
/** Matches the folder in an import by a computed name, such as `import("./jobs/" + name)` or `f"jobs.{name}"`. */
const COMPUTED_FOLDER = /\b(?:import|require|import_module)\(\s*f?["'`]([\w./@~-]*\w)[./](?:\$?\{|["']\s*\+)/g;

export class ImportGraph {
  readonly #code: ProjectCode;
  readonly #byName: ReadonlyMap<string, readonly string[]>;
  /** Maps the name of each package of the workspace to its folder. */
  readonly #folders: ReadonlyMap<string | undefined, string>;

  constructor(code: ProjectCode) {
    this.#code = code;
    this.#byName = grouped(code.files, moduleNameOf);
    this.#folders = new Map([...code.packages].map((folder) => [packageNameOf(folder, code), folder]));
  }

  /** The files that a file may import, also inside a function. */
  readonly importsOf = onceForFile((file): readonly string[] => {
    const text = isCode(file) ? this.#code.textOf(file) : "";
    const modules = isPython(file) ? pythonModulesIn(text) : text.replace(TYPE_IMPORT, "").match(JAVASCRIPT_MODULE);
    const computed = [...text.matchAll(COMPUTED_FOLDER)].flatMap(([, folder = ""]) => {
      const inside = `/${pathOf(folder, file)}/`;
      return this.#code.files.filter((one) => `/${one}`.includes(inside));
    });
    return [...new Set([...(modules ?? []).flatMap((one) => this.#filesOf(one, file)), ...computed])];
  });

  /** Returns these files, and all files that they import directly or indirectly. */
  withImports(files: Iterable<string>, isFollowed = (_file: string): boolean => true): ReadonlySet<string> {
    const found = new Set(files);
    for (const file of found) for (const one of this.importsOf(file).filter(isFollowed)) found.add(one);
    return found;
  }

  /** Finds the files that an import loads, and the imported name. `from a import b` may load `a/b.py`. */
  sourcesOf({ modules, file, imported = "*" }: SyntaxNode): {
    readonly files: readonly string[];
    readonly name: string;
  } {
    const inner = isPython(file) ? modules.flatMap((one) => this.#filesOf(submodule(one, imported), file)) : [];
    return inner.length > 0
      ? { files: inner, name: "*" }
      : { files: modules.flatMap((one) => this.#filesOf(one, file)), name: imported };
  }

  /** For a path alias such as `@/orders`, this returns each file of the package whose path ends with `orders`. */
  #filesOf(module: string, from: string): readonly string[] {
    const [, name, inner] = /^((?:@[^/]+\/)?[^/]+)(?:\/(.*))?$/.exec(module) ?? [];
    const folder = isPython(from) || name === undefined ? undefined : this.#folders.get(name);
    if (folder !== undefined) return this.#filesOfPackage(folder, inner);
    const manifest = this.#code.textOf(posix.join(this.#code.packageOf(from), "package.json"));
    if (!isPython(from) && /^[\w@]/.test(module) && (isBuiltin(module) || manifest.includes(`"${name}": "`))) return [];
    const path = pathOf(module, from);
    const files = this.#endingWith(path).filter((file) => file !== from && isPython(file) === isPython(from));
    if (module.startsWith(".")) return files.filter((file) => file.replace(ENDING, "") === path);
    // Two projects in one repository may each have a module `app`.
    const own = files.filter((file) => this.#code.packageOf(file) === this.#code.packageOf(from));
    return own.length > 0 || !isPython(from) ? own : files;
  }

  #filesOfPackage(folder: string, inner: string | undefined): readonly string[] {
    const paths = inner
      ? [inner.replace(ENDING, "").replace(/^(dist|build|lib)\//, "")]
      : [folder, "src", "lib", "main"];
    return paths.flatMap((path) => this.#endingWith(path)).filter((file) => this.#code.packageOf(file) === folder);
  }

  #endingWith(path: string): readonly string[] {
    const files = this.#byName.get(posix.basename(path)) ?? [];
    return files.filter((file) => `/${file.replace(ENDING, "")}`.endsWith(`/${path}`));
  }
}

/** Returns the name with which an import path of this file ends, such as `orders` for `src/orders/index.ts`. */
export function moduleNameOf(file: string): string {
  return posix.basename(file.replace(ENDING, ""));
}

export function packageNameOf(folder: string, code: ProjectCode): string | undefined {
  return /"name"\s*:\s*"([^"]+)"/.exec(code.textOf(posix.join(folder, "package.json")))?.[1];
}

/** A module's path without its extension. It starts at the repository's root only if the import is relative. */
function pathOf(module: string, from: string): string {
  const given = isPython(from) ? pythonPathOf(module) : module.replace(ENDING, "").replace(/\/index$/, "");
  return given.startsWith(".")
    ? posix.join(posix.dirname(from), given).replace(/\/$/, "").replace(/^\.$/, "index")
    : given.replace(/^[@~#$][\w-]*\/|^[@#]/, "");
}

function pythonPathOf(module: string): string {
  const names = module.replace(/^\.+/, "");
  const dots = module.length - names.length;
  return (dots === 0 ? "" : `./${"../".repeat(dots - 1)}`) + names.replaceAll(".", "/");
}

function pythonModulesIn(text: string): readonly string[] {
  return [...text.matchAll(PYTHON_IMPORT)].flatMap(([, from, list = ""]) => {
    const names = list.replace(/#.*|\bas +\w+/g, "").match(/[\w.]+/g) ?? [];
    return from === undefined ? names : [from, ...names.map((name) => submodule(from, name))];
  });
}

function submodule(module: string, name: string): string {
  return module.replace(/\.?$/, ".") + name;
}
