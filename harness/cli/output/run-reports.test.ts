import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { FIXTURES } from "../../dev/testing/released-files.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-output-"));
afterAll(() => rm(directory, { recursive: true }));

const command = (...args: string[]) => idemproof(args, { directory, env: { IDEMPROOF_VERBOSE: "0" } });
const check = (name: string, ...args: string[]) =>
  command("check", join(FIXTURES, "format-1", name, "history.ndjson"), "--report-dir", "out", ...args);
const written = (name: string): Promise<string> => readFile(join(directory, "out", name), "utf8");

test("a pass shows each route and its report, and --verbose has the lists and the same summary", async () => {
  const { stdout } = await check("pass");
  expect(stdout).toMatch(/^ {2}✓ POST /m);
  expect(
    stdout
      .trimEnd()
      .split("\n")
      .filter((line) => !line.startsWith("  ✓")).length,
  ).toBeLessThanOrEqual(16);
  expect(stdout).toMatch(
    /\nreport: out\/report.html\n(all details: .*\n)?PASS {2}3 routes: 3 passed; \d+ trials in .* s\n$/,
  );
  expect(stdout).not.toContain("\nChecks\n");
  const verbose = await check("pass", "--verbose");
  expect(verbose.stdout).toContain("\nChecks\n");
  const withoutTime = (text: string) =>
    text
      .split("\n")
      .at(-2)
      ?.replace(/[\d.]+ s$/, "");
  expect(withoutTime(verbose.stdout)).toBe(withoutTime(stdout));
});

test("a failure starts with the headline of report.html, and passes in every format once it is known", async () => {
  const [, headline] = /^✗ (.*?)(?: {2}\[1\])?\n/.exec((await check("fail")).stdout) ?? [];
  expect(await written("report.html")).toContain(`>${headline}</h1>`);
  await command("accept", "all", "--report", "out", "--output", "known.json");
  expect((await readFile(join(directory, "known.json"), "utf8")).split("\n").length).toBeLessThan(20);
  const { code, stdout } = await check("fail", "--known", "known.json");
  expect(code).toBe(0);
  expect(stdout).toContain(`! ${headline} (known)`);
  // The trace of a known failure still marks its step.
  const outsideTraces = (await written("report.md")).replace(/```text.*?```/gs, "");
  expect(stdout + outsideTraces).not.toMatch(/FAIL|✗|❌/);
  expect(await written("report.html")).toContain('class="verdict pass"');
});

test("a misspelt field in a short known file is an error, because it would accept too much", async () => {
  const failures = [{ invariant: "at-most-one-effect", operaton: "refund", scenarios: [] }];
  await writeFile(join(directory, "wrong.json"), JSON.stringify({ format: 1, failures }));
  const { code, stderr } = await check("fail", "--known", "wrong.json");
  expect(code).toBe(2);
  expect(stderr).toMatch(/wrong\.json:1:\d+: failures\.0\.operaton: .*did you mean operation/);
});
