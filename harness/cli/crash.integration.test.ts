import { randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type CommandOptions, idemproof, runProcess } from "../dev/testing/command.ts";
import { leftAfter, TEST_RUN } from "../dev/testing/processes.ts";
import { inSmallHeap, moduleAt } from "../dev/testing/small-heap.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { misbehaving, writeTargetFolder } from "../dev/testing/target-folder.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const RUN = ["run", "--quick", "--only", "retry-after-answer", "--report-dir", "out"];
const BUG = "this is a bug in Idemproof, please report it: planted with [redacted]";
const ERROR = 'new Error("planted with alice-token")';

/** Starts the command line without its bundle, so that a script can change its modules. */
function unbundled(args: readonly string[], options: CommandOptions) {
  return runProcess(process.execPath, [join(import.meta.dirname, "start.js"), ...args], options);
}

/** A script for `--import`. It runs `bug` right after the first response is recorded, before it reaches the disk. */
function afterFirstResponse(bug: string): string {
  return `import { Journal } from ${moduleAt("history/journal")};
    const { record } = Journal.prototype;
    Journal.prototype.record = function (event) {
      record.call(this, event);
      if (event.type === "completed") queueMicrotask(() => { ${bug} });
    };`;
}

async function planted(script: string, options = "") {
  const directory = await writeTargetFolder(await temporaryFiles({ "bug.mjs": script }), {});
  const [mark, temporary] = [randomUUID(), await temporaryFiles()];
  const env = {
    NODE_OPTIONS: `--import ${join(directory, "bug.mjs")} ${options}`,
    [TEST_RUN]: mark,
    TMPDIR: temporary,
  };
  return { directory, env, left: () => leftAfter(60_000, { mark, directory: temporary }) };
}

test.each([
  ["an uncaught error", `throw ${ERROR}`, ""],
  ["an unhandled rejection", `Promise.reject(${ERROR})`, "--unhandled-rejections=warn"],
])(
  "%s exits with 5, hides secrets, keeps the history, and leaves nothing",
  { tags: "linux" },
  async (_, bug, options) => {
    const { left, ...place } = await planted(afterFirstResponse(bug), options);
    const { code, stderr } = await unbundled([...RUN, "target.yaml"], place);
    expect(stderr).toContain(BUG);
    expect(stderr).not.toContain("alice-token");
    expect(code).toBe(5);
    const lines = (await readFile(join(place.directory, "out", "history.ndjson"), "utf8")).trim().split("\n");
    expect(lines.map((line) => JSON.parse(line).type)).toContain("completed");
    expect(await left()).toEqual([]);
  },
);

/** A script for `--import`. It runs `bug` before each trial that follows a confirmed failure. */
function afterFailure(bug: string): string {
  return `import { RouteRun } from ${moduleAt("journeys/play/route-run")};
    import { TrialTraces } from ${moduleAt("service/trace/trial-traces")};
    const original = RouteRun.prototype.try;
    const fail = () => { throw new Error("planted") };
    let errors = 0;
    RouteRun.prototype.try = function (plan) {
      if (this.findings.failureCount > 0) { ${bug} }
      return original.call(this, plan);
    };`;
}

test.each([
  [
    "an error in a trial and in its trace",
    // More than ten errors would end the run.
    "TrialTraces.prototype.addedTo = fail; if (errors++ < 3) fail()",
    1,
    "an error stopped Idemproof",
    "done",
  ],
  ["an uncaught error", "setImmediate(fail)", 5, "the run failed", "failed"],
])("%s keeps the failures of a journey in every report", async (_, bug, exitCode, words, ending) => {
  const place = await planted(afterFailure(bug));
  const target = studioTarget("hours", { NODE_OPTIONS: "" });
  const start = { ...target.start, toxiproxy: false };
  await writeFile(join(place.directory, "target.yaml"), JSON.stringify({ ...target, start }));
  const { code, stdout, stderr } = await unbundled(["run", "target.yaml", "--quick", "--report-dir", "out"], place);
  const read = (name: string) => readFile(join(place.directory, "out", name), "utf8");
  for (const text of [stdout, ...(await Promise.all(["report.md", "report.html", "junit.xml"].map(read)))])
    expect(text).toContain("changed twice");
  expect(stdout).toContain(`${words}: planted`);
  expect(stdout).not.toContain("no failure");
  expect(stdout).toMatch(/^(FAIL|ERROR) .*; [1-9]\d* failures?[,;]/m);
  expect(JSON.parse(await read("report.json"))).toMatchObject({ verdict: "fail", ending });
  expect(code, stderr).toBe(exitCode);
});

test("an error in the thread that judges a load exits with 5", async () => {
  const place = await planted(`import { isMainThread } from "node:worker_threads"; if (!isMainThread) throw ${ERROR};`);
  const { code, stderr } = await idemproof(["load", "target.yaml", "--rate", "5", "--duration", "1s"], place);
  expect(stderr).toContain(BUG);
  expect(code).toBe(5);
});

test("a package that cannot be loaded exits with 5", async () => {
  const hook = `export const resolve = (name, context, next) => next(name === "commander" ? "missing" : name, context)`;
  const url = JSON.stringify(`data:text/javascript,${encodeURIComponent(hook)}`);
  const place = await planted(`import { register } from "node:module"; register(${url});`);
  expect(await idemproof(["--version"], place)).toMatchObject({ code: 5, stderr: expect.stringContaining("missing") });
});

test.each([
  ["an uncaught error", `throw ${ERROR}`, BUG],
  ["a full heap", "for (const all = []; ; ) all.push(new Array(1e6).fill(1.5));", "ran out of memory: raise its heap"],
])("%s in a call of the API is an internal error, and leaves nothing", { tags: "linux" }, async (_, bug, words) => {
  const { directory, env, left } = await planted(afterFirstResponse(bug), "--max-old-space-size=128");
  const options = JSON.stringify({ cwd: directory, quick: true, only: ["retry-after-answer"] });
  const body = `return tested.run("target.yaml", ${options}).catch(({ code, message }) => ({ code, message }))`;
  expect(await inSmallHeap("api/index", body, env)).toEqual({
    code: "internal",
    message: expect.stringContaining(words),
  });
  expect(await left()).toEqual([]);
});

test("a run that fails still exits when its working folder was deleted meanwhile", async () => {
  const [working, target] = [await temporaryFiles(), await temporaryFiles()];
  await writeTargetFolder(target, { start: { command: misbehaving("loses", 3) } });
  // The timer ends a run that hangs, which would otherwise outlive this test.
  const { env } = await planted(`import { rmSync } from "node:fs";
    setTimeout(() => process.kill(process.pid, "SIGKILL"), 50_000).unref();
    ${afterFirstResponse(`rmSync(${JSON.stringify(working)}, { recursive: true, force: true })`)}`);
  const args = [...RUN, target, "--no-minimise", "--report-dir", join(target, "out")];
  const { code, stderr } = await unbundled(args, { directory: working, env });
  expect(code, stderr).toBe(1);
});
