import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-again-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

/** Starts the service of the target file. A test can repair it without changing the file. */
function serve(target: string): Promise<void> {
  const server = join(PROJECT, "dist", "targets", target, "server.js");
  return writeFile(join(directory, "server.mjs"), `await import(${JSON.stringify(server)});\n`);
}

test("a failure stays open until its replay passes, and its files stay after that", async () => {
  expect(await idemproof(["again"], { directory })).toMatchObject({ code: 0, stdout: "no failure is open\n" });
  const described = await readFile(join(PROJECT, "targets", "zoo", "check-then-act", "target.yaml"), "utf8");
  await writeFile(join(directory, "target.yaml"), described.replace(/exec node \S+/, "exec node server.mjs"));
  await serve("zoo/check-then-act");
  const found = await idemproof(["run", "target.yaml", "--quick", "--only", "orders-of-equal-requests"], { directory });
  expect(found.stdout).toContain("page      reports/latest/report.html#at-most-one-effect.1");
  await rm(join(directory, "reports"), { recursive: true });
  const again = ["again", "--times", "1"];
  const failed = await idemproof(again, { directory });
  expect(failed).toMatchObject({ code: 1, stdout: expect.stringMatching(/^x STILL FAILS /) });
  await serve("reference");
  const fixed = await idemproof(again, { directory });
  expect(fixed).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\+ FIXED +One order was created twice\n/) });
  expect((await idemproof(again, { directory })).stdout).toBe("no failure is open\n");
  const kept = join(directory, ".idemproof", "failures", "check-then-act");
  const [run = ""] = (await readdir(kept)).filter((name) => name !== "open.json");
  expect(await readdir(join(kept, run))).toEqual(["history.ndjson", "report.html", "report.json"]);
});
