/** Tests the commands that a new user is likely to type first. */
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROJECT, runProcess } from "../dev/testing/command.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { didYouMean } from "./output/did-you-mean.ts";
import { withNotice } from "./output/notice.ts";

async function project() {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-traps-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const main = join(PROJECT, "dist", "harness", "cli", "main.js");
  const env = { XDG_CACHE_HOME: join(directory, "cache") };
  return {
    directory,
    type: (...words: string[]) => runProcess(process.execPath, [main, ...words], { directory, env }),
  };
}

test("a bare run tests the target file of its folder", async () => {
  const { directory, type } = await project();
  const operations = { order: { request: { path: "/orders", body: { amount: 1 } } } };
  const target = { name: "shop", urls: ["http://127.0.0.1:1"], contract: "strict", operations };
  await writeFile(join(directory, "target.yaml"), JSON.stringify(target));
  const { code, stdout, stderr } = await type("run", "--dry-run", "--timeout", "10s", "--budget", "300");
  expect([code, stdout], stderr).toEqual([0, expect.stringMatching(/^shop: /)]);
  expect((await type("run", "traget.yaml")).stderr).toMatch(/^idemproof: .*did you mean target\.yaml\?\n$/);
});

test.each(["run", "bench", "detect", "matrix"])(
  "a bare %s without a target file exits with 2, and names init and the reference",
  async (command) => {
    const { code, stderr } = await (await project()).type(command);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/found no target\.yaml.* init\n.* run reference\n$/s)]);
  },
);

test("a notice stands above the last line", () => {
  expect(withNotice("title\nPASS\n", "note")).toBe("title\nnote\nPASS\n");
});

test("`report` finds the last report, also in a folder that --report-dir named", async () => {
  const { directory, type } = await project();
  expect(await type("report")).toMatchObject({ code: 2, stderr: expect.stringContaining("found no report") });
  await mkdir(join(directory, "reports", "latest", "load"), { recursive: true });
  await writeFile(join(directory, "reports", "latest", "load", "load.html"), "");
  expect((await type("report", "--no-open")).stdout).toBe("reports/latest/load/load.html\n");
  await type("check", join(FIXTURES, "format-1", "fail", "history.ndjson"), "--report-dir", "elsewhere");
  expect((await type("report", "--no-open")).stdout).toBe("elsewhere/report.html\n");
});

test.each([
  ["error: unknown command 'validate'", "(Did you mean run --dry-run?)"],
  ["error: unknown command 'constructor'", ""],
  [
    "error: option '--pace <gaps>' argument 'constnt' is invalid. Allowed choices are exponential, constant.",
    "(Did you mean constant?)",
  ],
])("%s gets %j", (error, hint) => {
  expect(didYouMean(error)).toBe(hint);
});
