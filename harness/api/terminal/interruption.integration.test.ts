// @module-tag linux
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { interrupted, MAIN } from "../../dev/testing/interrupted-command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-interruption-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const run = (target: string) => [MAIN, "run", target, "--only", "retry-after-answer", "--report-dir", `${target}/out`];

test.concurrent("a command that computes for ever ends with 130, and says how to judge its history", async () => {
  // This script blocks the main thread when the run begins to judge.
  const blocker = join(folder, "blocker.mjs");
  const target = await writeTargetFolder(join(folder, "blocked"), {});
  await writeFile(
    blocker,
    `const write = process.stderr.write.bind(process.stderr);
     process.stderr.write = (text, ...rest) => {
       if (text.startsWith("judging")) setImmediate(() => { write("blocked\\n"); for (;;); });
       return write(text, ...rest);
     };`,
  );
  const args = ["--import", pathToFileURL(blocker).href, ...run(target)];
  const { ending, output, left } = await interrupted(args, folder, { words: "blocked\n", signal: "SIGTERM" });
  expect({ ending, left }, output).toEqual({ ending: 130, left: [] });
  expect(output).toContain("check blocked/out/history.ndjson --report-dir blocked/out");
  expect(output).not.toContain("debugger");
  expect(existsSync(join(target, "out", "writing"))).toBe(false);
});

test.concurrent("a run that is interrupted after its last request does not pass", async () => {
  const target = await writeTargetFolder(join(folder, "late"), {
    start: { command: misbehaving("ignores-sigterm") },
  });
  const { ending, output, left } = await interrupted(run(target), folder, { words: "stopping the servers" });
  expect({ ending, left }, output).toEqual({ ending: 130, left: [] });
  expect(output).toMatch(/^INCONCLUSIVE /m);
  expect(JSON.parse(await readFile(join(target, "out", "report.json"), "utf8"))).toMatchObject({
    verdict: "inconclusive",
    ending: "done",
  });
});

test.concurrent("a command for effects that hangs ends with its children", async () => {
  const target = await writeTargetFolder(join(folder, "reading"), { effects: { command: "sleep 600; true" } });
  const moment = { words: "starting the replicas", afterMs: 3_000 };
  expect(await interrupted(run(target), folder, moment)).toMatchObject({ ending: 130, left: [] });
});
