/**
 * Uses V8's coverage to report which functions ran in each time window of a recording, such as during one request.
 * `../coverage-log.ts` describes the protocol.
 */
const fs: typeof import("node:fs") = require("node:fs");
const { resolve }: typeof import("node:path") = require("node:path");
const { threadId }: typeof import("node:worker_threads") = require("node:worker_threads");
const { openInspector }: import("./inspector.cts").Exports = require("./inspector.cjs");
const { safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");
const { settings, pathOf }: import("./project-lines.cts").Exports = require("./project-lines.cjs");

type Script = import("node:inspector").Profiler.ScriptCoverage;
type Ask = import("./inspector.cts").Ask;

const LOOK_EVERY_MS = 4;
const PACKAGE = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

const thread = `${process.pid}-${threadId}`;
/** The script ids, package names, and paths that are already in the log. */
const described = new Set<string>();

function reportCoverage(folder: string): void {
  const windowNow = (): number => safely(() => fs.readFileSync(`${folder}/window`).readInt32LE()) ?? -1;
  let window = windowNow();
  if (window < 0) return;
  reportReads(`${folder}/${thread}.jsonl`);
  const { ask } = openInspector();
  ask("Profiler.enable");
  ask("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
  const confirm = (): void => fs.writeFileSync(`${folder}/${thread}.seen`, String(window));
  const reportUntil = (last: number): void => {
    const scripts = ask<{ result: Script[] }>("Profiler.takePreciseCoverage")?.result ?? [];
    const lines = entriesOf(scripts, [window, last], ask).map((one) => `${JSON.stringify(one)}\n`);
    fs.appendFileSync(`${folder}/${thread}.jsonl`, lines.join(""));
  };
  const atExit = () =>
    safely(() => {
      fs.rmSync(`${folder}/${thread}.seen`);
      reportUntil(windowNow());
    });
  const timer = setInterval(() => {
    const next = windowNow();
    if (next === window) return;
    safely(() => reportUntil(next - 1));
    window = next;
    safely(confirm);
    if (next >= 0) return;
    clearInterval(timer);
    process.off("exit", atExit);
    ask("Profiler.stopPreciseCoverage");
  }, LOOK_EVERY_MS).unref();
  process.on("exit", atExit);
  confirm();
}

/** Logs each file of the project that this thread opens. Streams and the loaders of JSON use these functions too. */
function reportReads(log: string): void {
  const note = (given: unknown): void => {
    const path = typeof given === "number" ? "" : resolve(pathOf(String(given)));
    if (settings.roots.some((root) => path.startsWith(root)) && !PACKAGE.test(path) && isNew(path))
      fs.appendFileSync(log, `${JSON.stringify({ read: path })}\n`);
  };
  for (const owner of [fs, fs.promises])
    for (const method of ["open", "openSync", "readFile", "readFileSync"])
      wrap(
        owner,
        method,
        (original) =>
          function (...given) {
            safely(() => note(given[0]));
            return original.apply(this, given);
          },
      );
}

function isNew(key: string): boolean {
  return !described.has(key) && Boolean(described.add(key));
}

function entriesOf(scripts: readonly Script[], windows: readonly number[], ask: Ask): readonly object[] {
  const entries = scripts.flatMap(({ url, scriptId, functions }): object[] => {
    const [, name] = PACKAGE.exec(url) ?? [];
    if (name !== undefined) return isNew(name) ? [{ package: name }] : [];
    const path = safely(() => pathOf(url)) ?? "";
    if (!settings.roots.some((root) => path.startsWith(root))) return [];
    // Skip V8's internal functions, such as class initialisers. Their names are in angle brackets.
    const ran = functions.filter(({ functionName, ranges }) => ranges[0]?.count && !functionName.startsWith("<"));
    const spans = ran.map(({ ranges }) => [ranges[0]?.startOffset, ranges[0]?.endOffset]);
    const source = isNew(scriptId) ? sourceOf(scriptId, ask) : undefined;
    return [{ sender: settings.sender, path, script: `${thread}-${scriptId}`, source, spans, windows }];
  });
  // Switch the debugger off again, so that a `debugger` statement does not stop the service.
  ask("Debugger.disable");
  return entries;
}

/** Asks V8 for the code that it runs. The file on disk differs if a loader has compiled it, as with TypeScript. */
function sourceOf(scriptId: string, ask: Ask): string | undefined {
  ask("Debugger.enable");
  return ask<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId })?.scriptSource;
}

const exported = { reportCoverage };
export type Exports = typeof exported;
module.exports = exported;
