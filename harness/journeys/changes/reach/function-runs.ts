/** Says when each function of the project ran during a recording. */
import { posix } from "node:path";
import { grouped } from "../../../core/grouped.ts";
import { LineStarts } from "../../../core/line-starts.ts";
import type { Coverage, CoverageWindow, CoveredRequest, RanFunction } from "../../../model/target/selection.ts";
import { onceForFile, type ProjectCode } from "../project-code.ts";
import { functionsIn, type SyntaxNode } from "../syntax/syntax-node.ts";

const COMPILED = /\.[cm]?js$/;
/** Matches loaded files that have no source in the repository, such as Prisma's client or a bundler's runtime. */
const WITHOUT_SOURCE = /(^|\/)(node_modules|webpack|\.?generated|\.?prisma)\//;

export class FunctionRuns {
  readonly loadedFiles: ReadonlySet<string>;
  /** The compiled files that the service runs without a source map. */
  readonly outputs: readonly string[];
  /** The requests for which we cannot tell which code they run. */
  readonly uncovered: readonly CoveredRequest[];
  readonly #code: ProjectCode;
  readonly #requests: readonly CoveredRequest[];
  readonly #byFile: ReadonlyMap<string, readonly RanFunction[]>;

  constructor(code: ProjectCode, coverage: Coverage, requests: readonly CoveredRequest[]) {
    const [known, byName] = [new Set(code.changes.files), grouped(code.changes.files, (one) => posix.basename(one))];
    const sourceOf = onceForFile((file): string => {
      const found = known.has(file) ? [] : byName.get(posix.basename(file))?.filter((one) => one.endsWith(`/${file}`));
      return (found?.length === 1 && found[0]) || file;
    });
    const loaded = [...coverage.loadedFiles].map(sourceOf);
    this.loadedFiles = new Set(loaded.filter((file) => known.has(file)));
    this.outputs = [
      ...coverage.unmappedFiles,
      ...loaded.filter((file) => !known.has(file) && COMPILED.test(file) && !WITHOUT_SOURCE.test(file)),
    ];
    this.#code = code;
    this.#requests = requests;
    this.#byFile = grouped(coverage.functions, ({ file }) => sourceOf(file));
    this.uncovered = this.#uncoveredBy(coverage.silentProcesses);
  }

  hasRun(ran: SyntaxNode): boolean {
    return this.#windowsOf(ran).size > 0;
  }

  ranIn(ran: SyntaxNode, kind: CoverageWindow["kind"]): boolean {
    return [...this.#windowsOf(ran)].some((window) => window.kind === kind);
  }

  /**
   * Whether `scope` is start-up code: a file's top level, or a function that ran at the start, but neither in idle time
   * nor for a request that writes.
   */
  isOfStart(scope: SyntaxNode): boolean {
    if (scope.kind === "file") return true;
    const isForWrite = this.requestsOf(scope).some(({ writes }) => writes.length > 0);
    return this.ranIn(scope, "start") && !this.ranIn(scope, "idle") && !isForWrite;
  }

  /** Lists the requests that ran a function, either in their handler or in a background job. */
  requestsOf(ran: SyntaxNode): readonly CoveredRequest[] {
    return this.#requestsIn(this.#windowsOf(ran), this.ranIn(ran, "idle"));
  }

  /** Lists the requests that ran any function of a file. */
  readonly requestsOfFile = onceForFile((file) =>
    this.#requestsIn(new Set(this.#byFile.get(file)?.map(({ window }) => window)), false),
  );

  /** A timer (`isTimed`) may fire after any request, so a `job` window then counts only if the request has a job. */
  #requestsIn(windows: ReadonlySet<CoverageWindow>, isTimed: boolean): readonly CoveredRequest[] {
    return this.#requests.filter((request) =>
      request.windows.some((one) => windows.has(one) && (!isTimed || one.kind === "request" || request.hasJob)),
    );
  }

  #uncoveredBy(silentProcesses: readonly string[]): readonly CoveredRequest[] {
    if (silentProcesses.some((name) => name.startsWith("replica"))) return this.#requests;
    const covered = new Set([...this.loadedFiles].flatMap(this.requestsOfFile));
    const routes = new Set([...covered].map(({ route }) => route));
    // A library may refuse a request before any project code runs. Use the coverage of the route's other requests.
    return this.#requests.filter((one) =>
      covered.has(one) ? one.hasJob && silentProcesses.length > 0 : one.writes.length > 0 || !routes.has(one.route),
    );
  }

  #windowsOf(ran: SyntaxNode): ReadonlySet<CoverageWindow> {
    return this.#windowsIn(ran.file).get(ran) ?? new Set();
  }

  readonly #windowsIn = onceForFile((file): ReadonlyMap<SyntaxNode, ReadonlySet<CoverageWindow>> => {
    const [functions, lines] = [functionsIn(this.#code.treeOf(file)), new LineStarts(this.#code.textOf(file))];
    const byPlace = grouped(this.#byFile.get(file) ?? [], ({ line, column, name }) => `${line} ${column ?? name}`);
    const found = new Map<SyntaxNode, ReadonlySet<CoverageWindow>>();
    for (const all of byPlace.values())
      for (const one of functionsAt(all[0], functions, lines))
        found.set(one, new Set([...(found.get(one) ?? []), ...all.map(({ window }) => window)]));
    return found;
  });
}

function functionsAt(
  { line, column, name }: RanFunction,
  functions: readonly SyntaxNode[],
  lines: LineStarts,
): readonly SyntaxNode[] {
  if (column === undefined) {
    const nameOf = ({ parent, to }: SyntaxNode) =>
      parent?.defines === "function" && parent.to === to ? parent.names[0] : "<lambda>";
    return functions.filter((one) => one.line === line && nameOf(one) === name);
  }
  const offset = lines.offsetOf(line, column);
  const around = functions.filter(({ from, to }) => from <= offset && offset < to);
  return around.sort((a, b) => b.from - a.from).slice(0, 1);
}
