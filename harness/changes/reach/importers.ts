/** Finds the code that loads a file, and so the files that the service may load later. */
import { moduleNameOf, onceForFile, type ProjectCode } from "../project-code.ts";
import { isPython } from "../syntax/languages.ts";
import type { Piece } from "../syntax/piece.ts";

export class Importers {
  readonly files: readonly string[];
  readonly #code: ProjectCode;
  readonly #hasRun: (file: string) => boolean;

  /** Searches only `files`. */
  constructor(code: ProjectCode, files: readonly string[], hasRun: (file: string) => boolean) {
    this.files = files;
    this.#code = code;
    this.#hasRun = hasRun;
  }

  /** The pieces that import a file, or name it in a text, as `new Worker("./job.js")` and `call_command("job")` do. */
  readonly of = onceForFile((file): readonly Piece[] => {
    const [name, module] = [file.replace(/.*\//, ""), moduleNameOf(file)];
    const names = (text: string): boolean =>
      `/${text}`.endsWith(`/${name}`) ||
      (text === module && file.includes("management/commands/")) ||
      (isPython(file) && !this.#hasRun(file) && /^\w+([.:]\w+)+$/.test(text) && text.split(/[.:]/).includes(module));
    const loads = (one: Piece): boolean =>
      one.modules.length > 0 ? this.#code.importsOf(one).files.includes(file) : one.strings.some(names);
    // `import "./index.js"` and `from . import x` do not name the folder.
    const mayLoad = (one: string): boolean =>
      this.#code.textOf(one).includes(module) || (!name.startsWith(module) && one.includes(`${module}/`));
    return this.files
      .filter((one) => one !== file && mayLoad(one))
      .flatMap((one) => this.#code.piecesOf(one).filter(loads));
  });

  /** Whether a file has run, or a chain of imports leads to it from one that has. */
  readonly mayRun = onceForFile((file): boolean => {
    const found = new Set([file]);
    for (const one of found) {
      if (this.#hasRun(one)) return true;
      for (const importer of this.of(one)) found.add(importer.file);
    }
    return false;
  });
}
