import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { idemproof, PROJECT, type Ran } from "../dev/testing/command.ts";
import { type Report, reportSchema } from "../report/report.ts";

const ID = "at-most-one-effect.1";
const TARGET = "targets/zoo/check-then-act";
let directory = "";
let path = "";
let report: Report;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-replay-"));
  path = join(directory, "run", "report.json");
  const only = ["--only", "duplicates-at-once,retry-after-answer"];
  const size = ["--rounds", "3", "--concurrency", "10", "--seed", "7"];
  await idemproof(["run", TARGET, ...size, ...only, "--report-dir", join(directory, "run")]);
  report = await reportAt(path);
});

afterAll(() => rm(directory, { recursive: true, force: true }));

async function reportAt(file: string): Promise<Report> {
  return reportSchema.parse(JSON.parse(await readFile(file, "utf8")));
}

function replay(args: readonly string[]): Promise<Ran> {
  return idemproof(["again", ...args, "--report-dir", join(directory, "replay")]);
}

/** The report of the run with some changes. */
async function reportWith(name: string, changes: object): Promise<string> {
  const file = join(directory, `${name}.json`);
  await writeFile(file, JSON.stringify({ ...report, ...changes }));
  return file;
}

test("a violation of check-then-act shows again, with the plans of the run, and every repeat writes a report", async () => {
  const { code, stdout, stderr } = await replay([path, ID, "--times", "2"]);
  expect(stderr).toContain("\nrepeat 2 of 2: starting PostgreSQL\n");
  expect(stderr).toContain("[1/1] repeat 2 of 2: ");
  expect(stderr).toContain("runs the whole scenario duplicates-at-once");
  expect(stderr).toContain("seed 7, 3 rounds");
  expect(stdout).toMatch(/: failed again in [12] of 2$/m);
  expect(code).toBe(1);
  const again = await reportAt(join(directory, "replay", "2", "report.json"));
  expect(again).toMatchObject({ seed: 7, recipe: { size: report.recipe?.size, digest: report.recipe?.digest } });
  expect(again.scenarios.map(({ id }) => id)).toEqual(["duplicates-at-once"]);
});

test("a replay against a repaired target passes", async () => {
  const repaired = await idemproof([
    ...["run", "reference", "--only", "duplicates-at-once", "--rounds", "3", "--concurrency", "10", "--seed", "7"],
    ...["--report-dir", join(directory, "repaired")],
  ]);
  expect(repaired.code).toBe(0);
  const passed = join(directory, "repaired", "report.json");
  expect(await replay([passed, ID])).toMatchObject({ code: 2, stderr: expect.stringContaining("found no violations") });
  const { recipe } = await reportAt(passed);
  const { code, stdout } = await replay([
    await reportWith("of-the-repaired", { recipe }),
    ID,
    "--times",
    "1",
    "--json",
  ]);
  expect(JSON.parse(stdout)).toMatchObject({
    passed: true,
    findings: [{ state: "fixed", recheck: { details: [expect.stringContaining(`${ID}: failed again in 0 of 1`)] } }],
  });
  expect(code).toBe(0);
});

test("an interrupted replay says how many repeats it ran", async () => {
  const main = join(import.meta.dirname, "main.js");
  const args = [main, "again", path, ID, "--times", "10", "--report-dir", join(directory, "interrupted")];
  const child = spawn(process.execPath, args, { cwd: PROJECT, stdio: ["ignore", "ignore", "pipe"] });
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    if (!stderr.includes("  1/10") && (stderr + text).includes("  1/10")) child.kill("SIGINT");
    stderr += text;
  });
  const [code] = (await once(child, "close")) as [number | null];
  expect(stderr).toMatch(/^interrupted after 1 of 10\. .*: failed again in [01] of 1$/m);
  expect(code).toBe(130);
});

test("--keep with a report and a number keeps the service running until an interruption", async () => {
  const main = join(import.meta.dirname, "main.js");
  const args = [main, "again", path, "1", "--keep", "--report-dir", join(directory, "kept")];
  const child = spawn(process.execPath, args, { cwd: PROJECT, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill());
  let stdout = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
    if (text.includes(`run: kill ${child.pid}`)) child.kill("SIGINT");
  });
  const [code] = (await once(child, "close")) as [number | null];
  expect(stdout).toMatch(/^The service is running:$.*^Found in the run: .*^curl /ms);
  expect(code).toBe(0);
  const refused = await replay([path, "9", "--keep"]);
  expect([refused.code, refused.stderr]).toEqual([2, expect.stringMatching(/expected one of these\n *1\. /)]);
});

describe("is a usage error in plain words:", () => {
  test("an id that is not in the report, with a list of those that are", async () => {
    const { code, stderr } = await replay([path, "invented.1"]);
    expect(stderr).toContain("found no violation invented.1, expected one of");
    expect(stderr).toContain(`${ID}  in duplicates-at-once`);
    expect(code).toBe(2);
  });

  test.each([[["9"]], [[]]])("the numbers %j, with a list of the failures", async (words) => {
    const { code, stderr } = await replay([path, ...words]);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/expected one of these\n *1\. /)]);
  });

  test.each<[string, () => Promise<string>, string]>([
    ["a report without violations", () => reportWith("clean", { invariants: [] }), "found no violations, expected"],
    ["a missing file", () => Promise.resolve(join(directory, "none.json")), "the report cannot be read"],
    ["a history", () => Promise.resolve(join(directory, "run", "history.ndjson")), "expected a report.json"],
    ["other JSON", () => Promise.resolve(join(PROJECT, "package.json")), "expected a report.json"],
    [
      "a report of another format",
      () => reportWith("newer", { format: 3 }),
      "found a report of format 3, expected at most format 2",
    ],
    [
      "a report that this version cannot read",
      () => reportWith("odd", { recipe: undefined }),
      "Open it with the version that wrote it",
    ],
    [
      "a report without a recipe",
      () => reportWith("bare", { recipe: null }),
      "the report has no settings for a replay",
    ],
    [
      "a target file that no longer exists",
      () => reportFrom("gone", "no/such/target"),
      "the target file cannot be read",
    ],
    [
      "a target file that has changed",
      () => reportFrom("changed", "targets/zoo/no-fingerprint"),
      "no-fingerprint has changed since the run, so the same seed would send other requests. Restore it, or run the scenario against the service as it is now:\n  node dist/harness/cli/main.js run targets/zoo/check-then-act",
    ],
  ])("%s", async (_, file, words) => {
    const { code, stderr } = await replay([await file(), ID]);
    expect(stderr).toContain(words);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(2);
  });

  function reportFrom(name: string, place: string): Promise<string> {
    return reportWith(name, { recipe: { ...report.recipe, source: { kind: "file", path: place } } });
  }
});

test("a run with --url is replayed with its headers given again, no file contains them, and its failures can be accepted", async () => {
  const secret = "alice-secret-1999";
  const hosts: unknown[] = [];
  const server = createServer((request, response) => {
    request.resume().on("end", () => {
      const isAlice = request.headers.authorization === `Bearer ${secret}`;
      response.writeHead(isAlice ? 201 : 401, { "content-type": "application/json" });
      hosts.push(request.headers.host);
      response.end(JSON.stringify({ id: hosts.length }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const run = join(directory, "direct");
  const header = ["--header", `authorization: Bearer ${secret}`];
  const ofRun = [
    ...["run", "--url", `http://127.0.0.1:${port}`, "--request", "POST /orders", "--body", `{"amount":1}`],
    ...["--contract", "strict"],
    ...["--outcome", "/amount", ...header, "--only", "retry-after-answer", "--report-dir", run],
  ];
  await idemproof(ofRun);
  const file = join(run, "report.json");
  expect(await readFile(file, "utf8")).not.toContain(secret);

  const asked = await replay([file, "replay-is-identical.1"]);
  expect(asked).toMatchObject({ code: 2, stderr: expect.stringContaining("--header 'authorization: …'") });
  const given = await replay([file, "replay-is-identical.1", ...header, "--times", "1"]);
  expect(given.stdout).toMatch(/: failed again in 1 of 1$/m);
  expect(given.code).toBe(1);
  const other = await replay([file, "replay-is-identical.1", ...header, "--body", '{"amount":2}']);
  expect(other).toMatchObject({ code: 2, stderr: expect.stringContaining("Give them as in the run") });
  const moved = await replay([run, "1", ...header, "--url", `http://localhost:${port}`]);
  expect([moved.code, moved.stdout]).toEqual([1, expect.stringMatching(/: failed again in 1 of 1$/m)]);
  expect(hosts.at(-1)).toBe(`localhost:${port}`);

  const known = join(directory, "known.json");
  expect((await idemproof(["accept", "all", "--report", run])).stderr).toContain("--output known.json");
  await idemproof(["accept", "all", "--report", run, "--output", known]);
  expect((await idemproof([...ofRun, "--known", known])).code).toBe(0);
  server.close();
});
