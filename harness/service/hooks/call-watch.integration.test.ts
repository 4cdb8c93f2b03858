import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startHooked } from "../../dev/testing/hooked-program.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectCode } from "../../journeys/changes/project-code.ts";
import { AddedCalls } from "../../journeys/changes/unrun/added-calls.ts";
import type { NewCalls } from "../../model/target/selection.ts";
import { Reaper } from "../process/reaper.ts";
import { CallWatch } from "./call-watch.ts";
import { LineHook } from "./line-hook.ts";

/**
 * A program that runs each call whose name begins with `yes`, and none that begins with `not`. It then kills itself.
 */
const NODE = `import { yes, not } from "./parts.js";
const db = { yes: () => db, not: () => db };
async function pay(isGift) {
  debugger;
  if (isGift) await not(1); else await yes(1);
  isGift && not(2);
  const run = isGift ? () => not(3) : () => yes(2);
  run();
  try { yes(3); JSON.parse("{"); not(4); } catch { db
    .yes(4)
    .yes(5); }
  for (const one of []) db.not(5);
  if (!isGift) return yes(6);
  not(6);
}
export function never() { not(7); }
pay(false).then(() => process.kill(process.pid, "SIGKILL"));`;
const PYTHON = `import os, threading
def yes(_): pass
def nota(_): pass
def pay(is_gift):
    if is_gift:
        nota(1)
    else:
        yes(1)
    try:
        raise ValueError()
        nota(2)
    except ValueError:
        yes(
            2)
    text = "größe"; yes(3)
    [yes(one) for one in [4]]
    nota(4) if is_gift else yes(5)
def never():
    nota(3)
thread = threading.Thread(target=pay, args=[False]); thread.start(); thread.join()
os.kill(os.getpid(), 9)`;
const PARTS = "export const yes = (n) => n, not = (n) => n;";

async function watchedRun(directory: string, command: string, file: string, text: string) {
  const code = new ProjectCode({ files: [file], changed: [file], textOf: () => text, oldTextOf: () => undefined });
  const { edited, watched: all } = new AddedCalls(code, [file]);
  const calls = { all } as NewCalls;
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  hook.watchCalls(calls);
  hook.addCoverage();
  const { exited } = await startHooked(reaper, directory, command);
  await exited;
  return { edited, ...CallWatch.of(calls).runs };
}

test.each([
  ["node app.js", "app.js", []],
  ["node out/app.js", "app.ts", ["--sourceMap"]],
  ["node out/app.js", "app.ts", ["--inlineSourceMap", "--target", "es2016"]],
  ["python3 app.py", "app.py", []],
])("%s reports the calls of %s that ran, even if it is killed", async (command, file, compiler) => {
  const text = file.endsWith(".py") ? PYTHON : NODE;
  const type = compiler.length > 0 ? "commonjs" : "module";
  const files = { [file]: text, [file.replace("app", "parts")]: PARTS, "package.json": JSON.stringify({ type }) };
  const directory = await temporaryFiles(files);
  const tsc = join(import.meta.dirname, "../../../../node_modules/.bin/tsc");
  if (compiler.length > 0)
    execFileSync(tsc, ["--noCheck", "--module", "commonjs", "--outDir", "out", ...compiler, file], { cwd: directory });
  const { edited, ran, watched } = await watchedRun(directory, command, file, text);
  const marked = [...edited.entries()].filter(([, { chain }]) => /^(yes|not)/.test(chain.at(-1) ?? ""));
  expect(marked.length).toBeGreaterThan(4);
  for (const [id, { chain, from, to }] of marked)
    expect([text.slice(from, to), watched.has(id), ran.has(id)]).toEqual([
      text.slice(from, to),
      true,
      chain.at(-1) === "yes",
    ]);
});

test.each(["app.cjs", "app.mjs"])(
  "the bundle %s pauses only once while it loads, and then at each new call",
  async (file) => {
    const text = `\nfunction start() { String(1); String(2); String(3); }
function pay() { Number(1); Number(2); }
start(); setImmediate(pay);\n//${"x".repeat(200_000)}`;
    const { edited, ran } = await watchedRun(await temporaryFiles({ [file]: text }), `node ${file}`, file, text);
    const calls = edited.filter((_, id) => ran.has(id)).map(({ from, to }) => text.slice(from, to));
    expect(calls).toEqual(["String(1)", "Number(1)", "Number(2)"]);
  },
);
