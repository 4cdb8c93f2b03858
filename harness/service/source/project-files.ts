/** Read-only access to the files in a project's folder, for `init`. */
import { type Dirent, existsSync } from "node:fs";
import { join } from "node:path";
import { entriesOf, projectText } from "../machine/files.ts";

export interface SourceFile {
  /** The path relative to the project's folder. */
  readonly path: string;
  readonly text: string;
}

/** Skips libraries, build output, tests, and front ends, which do not show how the service starts. */
const SKIPPED =
  /^(\.|(node_modules|venv|site-packages|vendor|dist|coverage|generated|__\w+__|tests?|e2e|static|testdata)$)/;
/** Skipped only at the top level. In subfolders, these may be the names of routes or modules. */
const SKIPPED_AT_THE_TOP = /^(env|build|target|docs?|examples?|public|frontend|reports)$/;
const SOURCE = /\.([cm]?[jt]s|py|go|java|kt|prisma|properties)$|(^|\/)application[\w-]*\.ya?ml$/;
const OTHER_TEXT =
  /\.(rb|php|rs|cs|exs?|scala|swift|sql|graphql|proto)$|(openapi|swagger|schema)[\w.-]*\.(json|ya?ml)$/i;
const TEST = /[._](test|spec|e2e-spec|d|min)\.\w+$|(^|\/)(test_\w+|tests|conftest)\.py$/;
const IMPORTED = /(?<=from ["'])\.\.\/[\w./-]+\.[cm]?[jt]s(?=["'])/g;
/** Very long lines are removed. They are minified code or data, and would slow down searches. */
const GENERATED_LINE = /^.{500,}$/gm;
/** Limits the paths to list, so that `init` stays fast in a huge folder such as a home directory. */
const PATHS_MAX = 10_000;
export const ABOVE = ["..", "../..", "../../.."];

/** Whether the file is supporting code and not part of the service, such as a fake payment provider or a load test. */
export function isAside(path: string): boolean {
  return /mock|fake|stub|simulat|sandbox|demo|bench|stress|load.?(test|gen)|(^|\/)(scripts|tools|providers?|psp)\b/i.test(
    path.replace(/^src\/main\/.*\//, ""),
  );
}

export class ProjectFiles {
  readonly directory: string;
  #paths: readonly string[] | undefined;
  #sources: readonly SourceFile[] | undefined;
  #texts: readonly SourceFile[] | undefined;

  constructor(directory: string) {
    this.directory = directory;
  }

  has(path: string): boolean {
    return existsSync(join(this.directory, path));
  }

  /** Returns an empty string if there is no such file. It also reads UTF-16, which PowerShell writes. */
  text(path: string): string {
    return projectText(join(this.directory, path));
  }

  /** The parent folders up to the repository root. Empty if the project is that root, or is in no repository. */
  get above(): readonly string[] {
    const root = ABOVE.findIndex((folder) => this.has(`${folder}/.git`));
    return this.has(".git") ? [] : ABOVE.slice(0, root + 1);
  }

  /** The project's files, those in upper folders first. */
  get paths(): readonly string[] {
    if (this.#paths !== undefined) return this.#paths;
    const [folders, paths] = [[""], [] as string[]];
    for (const folder of folders) {
      if (paths.length + folders.length > PATHS_MAX) break;
      folders.push(...this.foldersIn(folder));
      for (const entry of this.#entries(folder)) if (!entry.isDirectory()) paths.push(join(folder, entry.name));
    }
    this.#paths = paths;
    return paths;
  }

  get sources(): readonly SourceFile[] {
    if (this.#sources !== undefined) return this.#sources;
    const read = (path: string): SourceFile => ({ path, text: this.text(path).replaceAll(GENERATED_LINE, "") });
    const own = this.paths.filter((path) => SOURCE.test(path) && !TEST.test(path)).map(read);
    // Includes imported files outside the folder, because several services may share code.
    const imported = own.flatMap(({ path, text }) => (text.match(IMPORTED) ?? []).map((one) => join(path, "..", one)));
    this.#sources = [...own, ...[...new Set(imported)].filter((path) => path.startsWith("../")).map(read)];
    return this.#sources;
  }

  /** All files of `sources`, plus code in other languages, schemas, and OpenAPI documents. */
  get texts(): readonly SourceFile[] {
    const inDocs = () =>
      ["doc", "docs"].flatMap((folder) => this.#entries(folder).map(({ name }) => join(folder, name)));
    this.#texts ??= [
      ...this.sources,
      ...[...this.paths, ...inDocs()]
        .filter((path) => OTHER_TEXT.test(path))
        .map((path) => ({ path, text: this.text(path) })),
    ];
    return this.#texts;
  }

  foldersIn(folder: string): readonly string[] {
    // Skips no folder among Java or Kotlin packages, which may have any name.
    const isPackage = /(^|\/)main\/(java|kotlin)(\/|$)/.test(folder);
    return this.#entries(folder)
      .filter((entry) => entry.isDirectory() && (isPackage || !SKIPPED.test(entry.name)))
      .filter(({ name }) => folder !== "" || !SKIPPED_AT_THE_TOP.test(name))
      .map(({ name }) => join(folder, name));
  }

  /**
   * Finds the first source line that matches and is not a comment. `place` in the result is its location, such as
   * `src/main.ts:7`. Only the files whose paths match `inPaths` are searched.
   */
  find(
    pattern: RegExp,
    inPaths = /./,
  ): (SourceFile & { readonly place: string; readonly match: RegExpExecArray }) | undefined {
    const anywhere = new RegExp(pattern, `${pattern.flags}m`);
    for (const source of this.sources) {
      if (!inPaths.test(source.path) || !anywhere.test(source.text)) continue;
      for (const [index, line] of source.text.split("\n").entries()) {
        const match = /^\s*(#|\/\/|\/?\*)/.test(line) ? null : pattern.exec(line);
        if (match !== null) return { ...source, place: `${source.path}:${index + 1}`, match };
      }
    }
    return undefined;
  }

  #entries(folder: string): readonly Dirent[] {
    return entriesOf(join(this.directory, folder)).sort((one, other) => (one.name < other.name ? -1 : 1));
  }
}
