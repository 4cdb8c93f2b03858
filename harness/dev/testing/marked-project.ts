/**
 * Runs the route selection of `--since` on files in memory. Marker comments in those files replace real coverage data.
 *
 * The marker `@pay,start` in a function says that the function ran for `POST /pay`, and at startup. In Python, this
 * marker stands at the end of the function's first line. The markers `sent reads` and `sent writes orders` say which
 * SQL statements their line has sent.
 */
import { routeSelector } from "../../journeys/changes/select-routes.ts";
import type {
  Coverage,
  CoverageWindow,
  CoveredRequest,
  RanFunction,
  Selection,
  SentStep,
  UnreachedRoute,
  WatchedCall,
} from "../../model/target/selection.ts";

type Files = Readonly<Record<string, string>>;
/**
 * Maps each file to its edit. A pair `[old, new]` replaces a text in the file, a string replaces the whole content, and
 * null deletes the file.
 */
export type Edits = Readonly<Record<string, string | readonly [string, string] | null>>;

export interface MarkedProject {
  readonly files: Files;
  /** Maps each route to its tables. The route writes the first table, and reads the others. */
  readonly routes: Readonly<Record<string, readonly string[]>>;
  /** Matches the files that the service does not load. It loads all others. */
  readonly unloaded: RegExp;
  readonly coverage?: Partial<Coverage>;
}

/**
 * Returns the names of the routes that `--since` selects after these edits, such as `pay ship`, or `all`. A `+` at the
 * end stands for the first pass. Returns `no start` if the selection does not need to start the service.
 */
export function selectedAfter(project: MarkedProject, edits: Edits): string {
  const selection = selectionAfter(project, edits);
  if (selection === undefined) return "no start";
  if (selection.unchanged.length === 0) return "all";
  const names = selection.changed.map(({ route }) => route.replace("POST /", ""));
  return [...names, ...(selection.firstPass?.length ? ["+"] : [])].join(" ");
}

export function selectionAfter(project: MarkedProject, edits: Edits): Selection | undefined {
  const { since, recording } = markedRun(project, edits);
  return since.selectRoutes?.(recording).selection;
}

/**
 * Lists the new code blocks in `edits` that may write data, but never ran. A test marks the new function calls on a
 * line as executed by putting the comment `ran` on that line.
 */
export function unrunAfter(
  project: MarkedProject,
  edits: Edits,
  accepted: readonly string[] = [],
  unreached: readonly UnreachedRoute[] = [],
) {
  const { since, recording, files } = markedRun(project, edits, accepted);
  const all = since.newCalls?.all ?? [];
  const hasRun = ({ file, from: [line] }: WatchedCall) =>
    /(\/\*|#)ran\b/.test(files[file]?.split("\n")[line - 1] ?? "");
  const idsOf = (isMeant: (call: WatchedCall) => boolean) =>
    new Set(all.flatMap((call, id) => (isMeant(call) ? id : [])));
  const runs = { ran: idsOf(hasRun), watched: idsOf(({ file }) => recording.coverage.loadedFiles.has(file)) };
  return since.newCalls?.writesAfter(recording, runs).leftAfter(runs, unreached) ?? { unrunWrites: [], unwatched: [] };
}

export function markedRun(project: MarkedProject, edits: Edits, accepted: readonly string[] = []) {
  const { files: old, routes, unloaded } = project;
  const files = edited(old, edits);
  const changes = {
    files: Object.keys(files),
    changed: Object.keys(edits),
    textOf: (file: string) => files[file],
    oldTextOf: (file: string) => old[file],
  };
  const setup = {
    directory: "",
    start: ["test -d node_modules || npm ci", "npm run seed"],
    tests: ["node smoke.js"],
    answers: ["smoke.routes.yaml", "target.yaml"],
    outputs: ["reports"],
    accepted,
  };
  const since = routeSelector({ ref: "main", base: "0" }, changes, setup);
  const windows = new Map<string, CoverageWindow>([
    ["start", { kind: "start" }],
    ["idle", { kind: "idle" }],
  ]);
  const requests = Object.entries(routes).map(([name, tables]): CoveredRequest => {
    const own = [{ kind: "request" }, { kind: "job" }] as const;
    windows.set(name, own[0]).set(`${name}-job`, own[1]);
    const path = `/${name.replace(/\d/, "")}`;
    return {
      route: `POST ${path}`,
      method: "POST",
      path,
      windows: own,
      tables,
      writes: tables.slice(0, 1),
      hasJob: tables.includes("outbox"),
    };
  });
  const loadedFiles = new Set(Object.keys(files).filter((file) => /\.(js|ts|py)$/.test(file) && !unloaded.test(file)));
  const functions = [...loadedFiles].flatMap((file) => markedFunctions(file, files[file] ?? "", windows));
  const coverage = {
    functions,
    loadedFiles,
    readFiles: new Set<string>(),
    packages: new Set<string>(),
    unmappedFiles: new Set<string>(),
    silentProcesses: [],
    ...project.coverage,
  };
  const tables = [...new Set(Object.values(routes).flat()), "unused", "audit_logs"];
  const sent = [...loadedFiles].flatMap((file) => markedSteps(file, files[file] ?? ""));
  const isLog = (table: string): boolean => table === "audit_logs";
  return { since, files, recording: { requests, tables, coverage, sent, isLog } };
}

function markedSteps(file: string, text: string): readonly SentStep[] {
  return text.split("\n").flatMap((line, index) =>
    [...line.matchAll(/(?:\/\*|#)sent (reads|writes \w+|calls a provider)/g)].map(([, effect]) => ({
      source: [{ file, line: index + 1 }],
      effect: effect === "reads" ? undefined : effect,
    })),
  );
}

function edited(old: Files, edits: Edits): Files {
  const files = new Map(Object.entries(old));
  for (const [file, edit] of Object.entries(edits)) {
    if (edit === null) files.delete(file);
    else files.set(file, typeof edit === "string" ? edit : (old[file] ?? "").replace(edit[0], edit[1]));
    if (files.get(file) === old[file]) throw new Error(`the edit does not change ${file}`);
  }
  return Object.fromEntries(files);
}

function markedFunctions(
  file: string,
  text: string,
  windows: ReadonlyMap<string, CoverageWindow>,
): readonly RanFunction[] {
  return [...text.matchAll(/(?:\/\*|#)@([\w,-]+)/g)].flatMap(({ index, 1: names = "" }) => {
    const lineStart = text.lastIndexOf("\n", index) + 1;
    const line = text.slice(0, index).split("\n").length;
    const place = file.endsWith(".py")
      ? { name: /def (\w+)/.exec(text.slice(lineStart))?.[1] ?? "" }
      : { column: index - lineStart };
    return names
      .split(",")
      .flatMap((name) => windows.get(name) ?? [])
      .map((window) => ({ file, line, ...place, window }));
  });
}
