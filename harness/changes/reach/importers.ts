/** Finds the code that imports a file. This shows which files the service may load later. */
import { moduleNameOf, onceForFile, type ProjectCode } from "../project-code.ts";
import { isPython } from "../syntax/languages.ts";
import type { Piece } from "../syntax/piece.ts";

export class Importers {
  readonly files: readonly string[];
  readonly #code: ProjectCode;
  readonly #hasRun: (file: string) => boolean;

  /** `files` are the files in which to search for imports. */
  constructor(code: ProjectCode, files: readonly string[], hasRun: (file: string) => boolean) {
    this.files = files;
    this.#code = code;
    this.#hasRun = hasRun;
  }

  /** Lists the code that imports a file or names it in a string, as in `new Worker("./job.js")`. */
  readonly of = onceForFile((file): readonly Piece[] => {
    const [name, module] = [file.replace(/.*\//, ""), moduleNameOf(file)];
    const names = (text: string): boolean =>
      `/${text}`.endsWith(`/${name}`) ||
      (text === module && file.includes("management/commands/")) ||
      (isPython(file) && !this.#hasRun(file) && /^\w+([.:]\w+)+$/.test(text) && text.split(/[.:]/).includes(module));
    const loads = (one: Piece): boolean =>
      one.modules.length > 0 ? this.#code.importsOf(one).files.includes(file) : one.strings.some(names);
    // To save parsing, search only files that mention the module's name. For an index file, also search the files in
    // its folder, because they can load it without that name, as in `import "./index.js"` or `from . import x`.
    const mayLoad = (one: string): boolean =>
      this.#code.textOf(one).includes(module) || (!name.startsWith(module) && one.includes(`${module}/`));
    return this.files
      .filter((one) => one !== file && mayLoad(one))
      .flatMap((one) => this.#code.piecesOf(one).filter(loads));
  });

  /** Whether a file has run, or is imported directly or indirectly by a file that has run. */
  readonly mayRun = onceForFile((file): boolean => {
    const found = new Set([file]);
    for (const one of found) {
      if (this.#hasRun(one)) return true;
      for (const importer of this.of(one)) found.add(importer.file);
    }
    return false;
  });
}
