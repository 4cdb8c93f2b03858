/**
 * Uses debugger breakpoints to report when each newly added function call in the service's code first runs.
 * `../call-watch.ts` describes the protocol.
 */
const fs: typeof import("node:fs") = require("node:fs");
const { openInspector }: import("./inspector.cts").Exports = require("./inspector.cjs");
const { safely }: import("./patch.cts").Exports = require("./patch.cjs");
const { inProject, pathOf }: import("./project-lines.cts").Exports = require("./project-lines.cjs");
const { fileOf, readMap }: import("./source-maps.cts").Exports = require("./source-maps.cjs");

type Position = readonly [line: number, column: number];
type Call = import("../../../model/target/selection.ts").WatchedCall & { readonly id: number };
type SourceMap = NonNullable<ReturnType<typeof readMap>>;

/** A pause makes V8 parse each function on the stack again. For the top level of a larger script, that is slow. */
const QUICK_CHARACTERS_MAX = 100_000;
const TOKEN = /[\p{L}\d_$]+|[([]/gu;

function watchNewCalls(folder: string): void {
  const states = fs.readFileSync(`${folder}/states`);
  const all = JSON.parse(fs.readFileSync(`${folder}/calls.json`, "utf8")) as readonly Call[];
  const calls = all.map((call, id) => ({ ...call, id })).filter(({ id }) => states[id] === 0);
  if (calls.length === 0) return;
  const file = fs.openSync(`${folder}/states`, "r+");
  const set = (offset: number) => fs.writeSync(file, Buffer.of(1), 0, 1, offset);
  const breakpoints = new Map<string, readonly Call[]>();
  const largeScripts = new Set<string>();
  const byName = groupedBy(calls, ({ file }) => nameOf(file));
  const { ask, session } = openInspector();
  const addBreakpoints = (scriptId: string, url: string, hasMap: boolean): void => {
    const name = inProject(url);
    if (name === undefined || !(hasMap || byName.has(nameOf(name)))) return;
    const code = ask<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId })?.scriptSource ?? "";
    const map = safely(() => readMap(pathOf(url), code));
    const lines = code.split("\n");
    for (const [position, own] of map ? mappedCalls(byName, lines, map) : plainCalls(calls, lines, name)) {
      const [line = 0, columnNumber] = position.split(",").map(Number);
      const location = { scriptId, lineNumber: line - 1, columnNumber };
      const { breakpointId } = ask<{ breakpointId: string }>("Debugger.setBreakpoint", { location }) ?? {};
      if (breakpointId === undefined) continue;
      breakpoints.set(breakpointId, own);
      for (const { id } of own) set(all.length + id);
    }
  };
  session.on("Debugger.scriptParsed", ({ params }) => {
    if ((params.length ?? 0) > QUICK_CHARACTERS_MAX) largeScripts.add(params.scriptId);
    safely(() => addBreakpoints(params.scriptId, params.url, Boolean(params.sourceMapURL)));
  });
  // The debugger session runs in the service's own thread, so a pause never blocks, even at a `debugger` statement.
  session.on("Debugger.paused", ({ params }) => {
    for (const breakpointId of params.hitBreakpoints ?? []) {
      for (const { id } of breakpoints.get(breakpointId) ?? []) safely(() => set(id));
      ask("Debugger.removeBreakpoint", { breakpointId });
    }
    const isLoadingBundle = params.callFrames.some(
      ({ functionLocation: at }) => at?.lineNumber === 0 && at.columnNumber === 0 && largeScripts.has(at.scriptId),
    );
    // Look away until the bundle has loaded. Code that runs only at the start raises no question anyway.
    if (isLoadingBundle) {
      ask("Debugger.setBreakpointsActive", { active: false });
      queueMicrotask(() => ask("Debugger.setBreakpointsActive", { active: true }));
    }
    ask("Debugger.resume");
  });
  ask("Debugger.enable");
}

/**
 * Groups the calls by their position in a script without a source map. Chained calls, such as `a.b().c()`, begin at the
 * same position.
 */
function plainCalls(
  calls: readonly Call[],
  lines: readonly string[],
  file: string,
): ReadonlyMap<string, readonly Call[]> {
  const own = calls.filter(
    (call) => call.file === file && lines[call.from[0] - 1]?.startsWith(call.start, call.from[1]),
  );
  return groupedBy(own, ({ from }) => from.join());
}

/**
 * Finds the position of each function call in a compiled script. That is the first token that the source map traces
 * back to the called expression, such as `db.save` in `db.save(order)`.
 */
function mappedCalls(
  byName: ReadonlyMap<string, readonly Call[]>,
  lines: readonly string[],
  map: SourceMap,
): ReadonlyMap<string, readonly Call[]> {
  const callsIn = (url: string) => byName.get(nameOf(fileOf(url)))?.filter(({ file }) => isSource(url, file)) ?? [];
  const left = new Map(map.payload.sources.map((url) => [url, callsIn(url)]));
  const found = new Map<string, readonly Call[]>();
  if ([...left.values()].every(({ length }) => length === 0)) return found;
  for (const [line, text] of lines.entries())
    for (const { index: column } of text.matchAll(TOKEN)) {
      const entry = map.findEntry(line, column);
      if (!("originalSource" in entry) || entry.generatedLine !== line || entry.generatedColumn !== column) continue;
      const [own = [], at] = [left.get(entry.originalSource), [entry.originalLine + 1, entry.originalColumn] as const];
      const here = own.filter(({ from, to }) => !isBefore(at, from) && isBefore(at, to));
      if (here.length === 0) continue;
      found.set([line + 1, column].join(), here);
      left.set(
        entry.originalSource,
        own.filter((call) => !here.includes(call)),
      );
    }
  return found;
}

function isSource(url: string, file: string): boolean {
  return url.startsWith("file:") ? inProject(url) === file : `/${file}`.endsWith(`/${fileOf(url)}`);
}

function nameOf(file: string): string {
  return file.slice(file.lastIndexOf("/") + 1);
}

function groupedBy(calls: readonly Call[], keyOf: (call: Call) => string): ReadonlyMap<string, readonly Call[]> {
  const groups = new Map<string, Call[]>();
  for (const call of calls) if (!groups.get(keyOf(call))?.push(call)) groups.set(keyOf(call), [call]);
  return groups;
}

function isBefore([line, column]: Position, other: Position): boolean {
  return line < other[0] || (line === other[0] && column < other[1]);
}

const exported = { watchNewCalls };
export type Exports = typeof exported;
module.exports = exported;
