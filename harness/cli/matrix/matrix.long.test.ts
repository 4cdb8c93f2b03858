import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { misbehaving, writeTargetFolder } from "../../dev/testing/target-folder.ts";
import type { Matrix } from "../../report/matrix/matrix.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-matrix-"));
afterAll(() => rm(directory, { recursive: true, force: true }));

const matrix = (reports: string, ...args: string[]) =>
  idemproof(["matrix", ...args, "--quick", "--only", "retry-after-answer", "--report-dir", reports], { directory });
const target = (name: string, parts = {}) => writeTargetFolder(join(directory, name), parts);
const read = (...path: string[]) => readFile(join(directory, ...path), "utf8");

test("a correct target, a broken one, and one that does not start stand in one table", async () => {
  const { code, stdout } = await matrix(
    "three",
    await target("correct", { versions: { "a|<b>": "1.10\u001b" } }),
    await target("absent", { start: { command: "exit 7" } }),
    await target("broken", { start: { command: misbehaving("echoes") } }),
  );
  expect(stdout).toMatch(/^ {2}twice +✓ +– +✗$/m);
  expect(stdout).toMatch(/2 tested-2: not-run.*\n.*exit code 7/);
  expect(code).toBe(1);
  const page = await read("three", "matrix.md");
  expect(page).toContain("| ✅ | ➖ | [❌](#tested-3-twice) |");
  expect(page).toContain("\n### tested-3: twice\n");
  expect(page).toContain("| a\\|&lt;b> 1.10\\\\x1b |");
  expect(page + (await read("three", "matrix.json"))).not.toContain("alice-token");
  const places = [...page.matchAll(/`(\S+report\.html)#(\S+)`/g)];
  expect(places).not.toEqual([]);
  for (const [, file = "", id] of places) expect(await read("three", file)).toContain(`id="${id}"`);
});

test("--resume keeps a finished run until its target file, its code, or its options change", async () => {
  const startOf = async (version: string, ...args: string[]) => {
    const path = await target("resumed", { versions: { shop: version } });
    const { code, stdout, stderr } = await matrix("again", path, "--resume", "--json", ...args);
    expect(code, stderr).toBe(0);
    return (JSON.parse(stdout) as Matrix).columns[0]?.run?.startedAt;
  };
  const first = await startOf("1");
  expect(await startOf("1")).toBe(first);
  const second = await startOf("2");
  expect(second).not.toBe(first);
  await writeFile(join(directory, "resumed", "added.mjs"), "");
  const third = await startOf("2");
  expect(third).not.toBe(second);
  expect(await startOf("2", "--only", "missing-key")).not.toBe(third);
});

test("a mistake in the last target is reported before the first one runs", async () => {
  const { code, stderr } = await matrix("none", "reference", "idemkid");
  expect(stderr).toContain("did you mean idemkit?");
  expect([code, existsSync(join(directory, "none"))]).toEqual([2, false]);
});
