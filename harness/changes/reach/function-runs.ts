/** Says when each function of the project ran during a recording. */
import { grouped } from "../../core/grouped.ts";
import { LineStarts } from "../../core/line-starts.ts";
import { onceFor, onceForText } from "../../core/once-for.ts";
import type { Coverage, CoverageWindow, CoveredRequest, RanFunction } from "../../model/target/selection.ts";
import { moduleNameOf, type ProjectCode } from "../project-code.ts";
import { functionsIn, type Piece } from "../syntax/piece.ts";

/**
 * Files with these extensions are never the output of a bundler. If the service loads such a file and Git does not know
 * it, we take it for generated source code, such as `version.py`.
 */
const NEVER_BUNDLE = /\.([cm]?ts|tsx|py)$/;

export class FunctionRuns {
  readonly loadedFiles: ReadonlySet<string>;
  /** Loaded files that are not in the repository, such as compiler output without source maps. */
  readonly #unknownFiles: readonly string[];
  /** A file that the service ran, but that we cannot map to a source file. It may be a bundle of many source files. */
  readonly #bundle: string | undefined;
  readonly #code: ProjectCode;
  readonly #requests: readonly CoveredRequest[];
  readonly #byFile: ReadonlyMap<string | undefined, readonly RanFunction[]>;

  constructor(code: ProjectCode, coverage: Coverage, requests: readonly CoveredRequest[]) {
    const known = new Set(code.changes.files);
    const sourceOf = (file: string): string | undefined => {
      const found = known.has(file) ? [file] : code.files.filter((one) => one.endsWith(`/${file}`));
      return found.length === 1 ? found[0] : undefined;
    };
    const sources = new Map([...coverage.loadedFiles].map((file) => [file, sourceOf(file)]));
    this.loadedFiles = new Set([...sources.values()].flatMap((file) => file ?? []));
    const unknown = [...sources.keys()].filter(
      (file) => !sources.get(file) && !/(^|\/)(node_modules|webpack)\//.test(file),
    );
    this.#unknownFiles = unknown;
    this.#bundle =
      [...coverage.unmappedFiles][0] ??
      coverage.functions.find(
        ({ file, name }) => name !== "<module>" && unknown.includes(file) && !NEVER_BUNDLE.test(file),
      )?.file;
    this.#code = code;
    this.#requests = requests;
    this.#byFile = grouped(coverage.functions, ({ file }) => sources.get(file));
  }

  /** Finds a loaded file without a source map that may have been compiled from this source file. */
  outputOf(file: string): string | undefined {
    return this.#bundle ?? this.#unknownFiles.find((one) => moduleNameOf(one) === moduleNameOf(file));
  }

  windowsOf(ran: Piece): ReadonlySet<CoverageWindow> {
    return this.#windowsIn(this.#code.treeOf(ran.file)).get(ran) ?? new Set();
  }

  ranIn(ran: Piece, kind: CoverageWindow["kind"]): boolean {
    return [...this.windowsOf(ran)].some((window) => window.kind === kind);
  }

  /** Lists the requests that ran a function, either in their handler or in a background job. */
  requestsOf(ran: Piece): readonly CoveredRequest[] {
    const windows = this.windowsOf(ran);
    return this.#requests.filter((one) => one.windows.some((window) => windows.has(window)));
  }

  /** Lists the functions that have this name and that ran while the test was recorded. */
  readonly named = onceForText((name): readonly Piece[] => {
    const files = [...this.loadedFiles].filter(
      (file) => this.#byFile.has(file) && this.#code.textOf(file).includes(name),
    );
    return files
      .flatMap((file) => [...this.#windowsIn(this.#code.treeOf(file)).keys()])
      .filter(({ parent }) => parent?.names.includes(name));
  });

  /** The requests during which no function of the repository ran, so that we cannot tell which code they depend on. */
  get unseenRequests(): readonly CoveredRequest[] {
    const seen = new Set([...this.#byFile].flatMap(([file, all]) => (file ? all.map(({ window }) => window) : [])));
    return this.#requests.filter(({ windows }) => !windows.some((one) => seen.has(one)));
  }

  readonly #windowsIn = onceFor((tree: Piece): ReadonlyMap<Piece, ReadonlySet<CoverageWindow>> => {
    const [functions, lines] = [functionsIn(tree), new LineStarts(this.#code.textOf(tree.file))];
    const found = new Map<Piece, Set<CoverageWindow>>();
    for (const ran of this.#byFile.get(tree.file) ?? [])
      for (const one of functionsAt(ran, functions, lines))
        found.set(one, (found.get(one) ?? new Set<CoverageWindow>()).add(ran.window));
    return found;
  });
}

function functionsAt(
  { line, column, name }: RanFunction,
  functions: readonly Piece[],
  lines: LineStarts,
): readonly Piece[] {
  if (column === undefined) {
    const nameOf = ({ parent, to }: Piece) =>
      parent?.defines === "function" && parent.to === to ? parent.names[0] : "<lambda>";
    return functions.filter((one) => one.line === line && nameOf(one) === name);
  }
  const offset = lines.offsetOf(line, column);
  const around = functions.filter(({ from, to }) => from <= offset && offset < to);
  return around.sort((a, b) => b.from - a.from).slice(0, 1);
}
