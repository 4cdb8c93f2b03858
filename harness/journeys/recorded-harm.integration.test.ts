// @module-tag toxiproxy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const LIMIT = { timeout: 400_000 };

async function school(flags: string) {
  const directory = await temporaryFiles({});
  const run = async (VERSION: string, settings = {}, ...more: string[]) => {
    const target = { ...studioTarget("", { VERSION }, "school"), ...settings };
    await writeFile(join(directory, "target.yaml"), JSON.stringify(target));
    const all = ["run", "target.yaml", "--quick", "--no-minimise", ...flags.split(" "), ...more];
    const { code, stdout, stderr } = await idemproof(all, { directory });
    return `exit ${code}\n${stdout}${stderr}`;
  };
  return { run, snapshot: () => readFile(join(directory, "smoke.routes.yaml"), "utf8") };
}

test("a charge that is sometimes sent twice fails, unless it keeps its provider key", LIMIT, async () => {
  const { run } = await school("--route fees --only retry-after-answer");
  const broken = await run("broken");
  expect(broken).toMatch(/^exit 1.*✗ POST \/fees: one request sometimes repeats its call to POST \/charges/s);
  expect(broken).not.toMatch(/tables\.ignore|runs again/);
  expect(await run("twin")).toMatch(/^exit 0/);
});

test("a saved refusal must be true, and must not turn into a business row", LIMIT, async () => {
  const { run, snapshot } = await school("--route courses/ --only same-fact --except race");
  expect(await run("first", {}, "--update-routes", "--verbose")).toContain(
    "`archive` after enrol, close works in the test",
  );
  expect(await snapshot()).not.toMatch(/refused: \[archive/);
  expect(await run("twin")).toMatch(/^exit 0/);
  expect(await run("broken")).toMatch(/^exit 3.*question: .*`enrol` was refused, and now adds a row to pupils/s);
});
