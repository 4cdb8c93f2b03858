import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startHooked } from "../../dev/testing/hooked-program.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Reaper } from "../process/reaper.ts";
import { LineHook } from "./line-hook.ts";

/** A program that runs `pay` when the file `1` appears, and `ship` when the file `2` appears. */
const NODE = `class Shop { async pay() {} }
export const ship = () => 2;
export function never() {}
const fs = process.getBuiltinModule("fs"), steps = [Date, new Shop().pay, ship];
let step = 0;
fs.readFileSync("read.txt");
setInterval(() => { if (fs.existsSync(String(step))) { steps[step](); fs.writeFileSync("done" + step++, ""); } }, 5);`;
const PYTHON = `def pay(): pass
def ship(): pass
def never(): pass
import os, threading, time
open("read.txt").close()
if os.fork(): os.wait()
for step, work in enumerate([int, pay, ship]):
    while not os.path.exists(str(step)): time.sleep(0.005)
    thread = threading.Thread(target=work); thread.start(); thread.join()
    open("done%d" % step, "w").close()
time.sleep(60)`;

async function covered(command: string, compiler: readonly string[] = []) {
  const loader =
    'require.extensions[".x"] = (one, file) => one._compile("\\n1", file); require("./a.x"); import("./app.mjs")';
  const directory = await temporaryFiles({
    "app.mjs": NODE,
    "app.ts": NODE,
    "app.py": PYTHON,
    "loader.cjs": loader,
    "a.x": "1",
    "migrate.cjs": "(function up() {})();",
    "read.txt": "",
    "unread.txt": "",
  });
  const tsc = join(import.meta.dirname, "../../../../node_modules/.bin/tsc");
  if (compiler.length > 0)
    execFileSync(tsc, ["--noCheck", "--module", "commonjs", "--outDir", "out", ...compiler, "app.ts"], {
      cwd: directory,
    });
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  hook.addCoverage();
  await startHooked(reaper, directory, command);
  for (const [step, kind] of (["start", "request", "job"] as const).entries()) {
    await hook.coverage?.enter(kind);
    writeFileSync(join(directory, String(step)), "");
    await expect.poll(() => existsSync(join(directory, `done${step}`)), { timeout: 30_000 }).toBe(true);
  }
  await hook.coverage?.end();
  return hook.coverage?.read();
}

test.each([
  ["node app.mjs", "app.mjs", []],
  ["node out/app.js", "app.ts", ["--sourceMap"]],
  ["exec node out/app.js", "app.ts", ["--inlineSourceMap", "--target", "es2016"]],
  ["python3 app.py", "app.py", []],
])(
  "%s reports each function of %s in the window in which it ran, and the files that it opens",
  async (command, source, compiler) => {
    const coverage = await covered(command, compiler);
    const ran = coverage?.functions.filter(({ line, window }) => line <= 3 && window.kind !== "start");
    expect([...new Set(ran?.map(({ file, line, window }) => `${file}:${line} ${window.kind}`))]).toEqual([
      `${source}:1 request`,
      `${source}:2 job`,
    ]);
    expect(coverage?.silentProcesses).toEqual([]);
    expect([...(coverage?.readFiles ?? [])].filter((file) => file.endsWith(".txt"))).toEqual(["read.txt"]);
  },
);

test.each(["", "node migrate.cjs && "])("a server without the hook is named, also after `%s`", async (before) => {
  expect((await covered(`${before}NODE_OPTIONS= node app.mjs`))?.silentProcesses).toEqual(["replica 0"]);
});

test("a file that a loader compiles without a source map is named", async () => {
  expect((await covered("node loader.cjs"))?.unmappedFiles).toEqual(new Set(["a.x"]));
});
