import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT, type Ran, runProcess } from "../dev/testing/command.ts";
import { ReportDirectory } from "../history/report-directory.ts";
import { reportSchema } from "../report/report.ts";

let directory = "";
let ran: Ran = { code: null, stdout: "", stderr: "" };

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-commands-"));
  const only = ["--only", "retry-after-answer,duplicates-at-once"];
  ran = await idemproof([
    "run",
    "reference",
    "--rounds",
    "3",
    "--seed",
    "7",
    "--report-dir",
    join(directory, "run"),
    ...only,
  ]);
});

afterAll(() => rm(directory, { recursive: true, force: true }));

test("a run of the reference passes, with progress on stderr and the summary last on stdout", () => {
  expect(ran.code).toBe(0);
  expect(ran.stderr).toContain("[1/2]");
  expect(ran.stdout).toMatch(/\d+ checks hold, 0 violated.*^PASS {2}\d+ routes?: /ms);
  expect(ran.stdout.trimEnd().split("\n").slice(-2).join("\n")).toMatch(/^reports in .*\nPASS /);
});

test("without a terminal, the output has no control characters", () => {
  expect(`${ran.stdout}${ran.stderr}`).not.toContain("\u001b");
});

test("a run writes its history, five reports, and logs", async () => {
  expect((await readdir(join(directory, "run"))).sort()).toEqual([
    "history.ndjson",
    "junit.xml",
    "logs",
    "report.html",
    "report.json",
    "report.md",
    "summary.json",
  ]);
  const report: unknown = JSON.parse(await readFile(join(directory, "run", "report.json"), "utf8"));
  expect(reportSchema.parse(report)).toMatchObject({ verdict: "pass", seed: 7, target: "reference" });
});

test.each([["run"], ["zoo"], ["bench"]])("%s does not write where another process is writing", async (command) => {
  const target = command === "zoo" ? [] : ["reference"];
  const path = join(directory, `claimed-by-${command}`);
  await using _ = await ReportDirectory.claim(path);
  const { code, stdout, stderr } = await idemproof([command, ...target, "--report-dir", path]);
  expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
  expect(stderr).toContain(`is being written by process ${process.pid} (`);
  expect(stderr).toContain("wait for it or give another --report-dir");
  expect(await readdir(path)).toEqual(["writing"]);
});

test("check gives the same report as the run", async () => {
  const again = await idemproof(["check", join(directory, "run", "history.ndjson"), "--json"]);
  const first: unknown = JSON.parse(await readFile(join(directory, "run", "report.json"), "utf8"));
  expect(JSON.parse(again.stdout)).toEqual(first);
  expect(again.code).toBe(0);
});

test("a history that ends in the middle of a line is inconclusive, with the reason", async () => {
  const whole = await readFile(join(directory, "run", "history.ndjson"), "utf8");
  const cut = join(directory, "cut.ndjson");
  await writeFile(cut, whole.slice(0, whole.length / 2));
  const { code, stdout } = await idemproof(["check", cut]);
  expect(code).toBe(3);
  expect(stdout).toContain("the history ends before the run does");
});

test("an event of an unknown type is mentioned and changes no verdict", async () => {
  const whole = await readFile(join(directory, "run", "history.ndjson"), "utf8");
  const file = join(directory, "newer.ndjson");
  await writeFile(file, `${whole}{"type":"moon","at":1}\n`);
  const { code, stdout } = await idemproof(["check", file]);
  expect(stdout).toContain('ignored events of the unknown type "moon": 1');
  expect(code).toBe(0);
});

test.each([
  ["scenario", "exercises", "the history cannot be judged ("],
  ["run", "run", "found no event that starts a run"],
])("a history whose %s event has no %s is a usage error, not a bug", async (type, field, message) => {
  const lines = (await readFile(join(directory, "run", "history.ndjson"), "utf8")).trimEnd().split("\n");
  const index = lines.findIndex((line) => line.includes(`"type":"${type}"`));
  lines[index] = JSON.stringify({ ...(JSON.parse(lines[index] ?? "") as object), [field]: undefined });
  const file = join(directory, "edited.ndjson");
  await writeFile(file, lines.join("\n"));
  const { code, stderr } = await idemproof(["check", file]);
  expect(stderr).toContain(`edited.ndjson: ${message}`);
  expect(stderr).not.toMatch(/^\s+at /m);
  expect(code).toBe(2);
});

test("an empty history is inconclusive, and a missing one or another file is a usage error", async () => {
  const empty = join(directory, "empty.ndjson");
  await writeFile(empty, "");
  expect(await idemproof(["check", empty])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("nothing was checked"),
  });
  expect(await idemproof(["check", join(directory, "none")])).toMatchObject({ code: 2, stdout: "" });
  const foreign = await idemproof(["check", join(PROJECT, "LICENSE")]);
  expect(foreign).toMatchObject({ code: 2, stderr: expect.stringContaining("expected a history.ndjson") });
});

test("list names every scenario in the folder, and the journey", async () => {
  const { stdout } = await idemproof(["list", "--json"]);
  const lists = JSON.parse(stdout) as Record<string, { id: string }[]>;
  const files = (await readdir(join(PROJECT, "scenarios"))).filter(
    (name) => name.endsWith(".ts") && !name.includes(".test."),
  );
  expect(lists["scenarios"]?.map(({ id }) => `${id}.ts`)).toEqual([...files, "journey.ts"].sort());
  expect(lists["targets"]?.map(({ id }) => id)).toContain("reference");
});

test("list contracts prints every promise as a target file would contain it", async () => {
  const { stdout } = await idemproof(["list", "contracts"]);
  expect(stdout).toMatch(/^ {2}strict +The complete lifecycle .*\n {4}key\.placement +\{ header: Idempotency-Key \}$/m);
  expect(stdout).toMatch(/^ {4}mismatchInFlight +\[422, 409\]$/m);
  expect(stdout).toMatch(/^ {4}stored\.failedBeforeEffect +\[released\]$/m);
  expect(stdout).toMatch(/^ {4}replay\.marker +\{ header: idempotency-replayed, value: "true" \}$/m);
  const { contracts } = JSON.parse((await idemproof(["list", "contracts", "--json"])).stdout) as {
    contracts: { id: string; promises: object }[];
  };
  expect(contracts[0]).toMatchObject({ id: "strict", promises: { mismatch: [{ status: 422 }], leaseMs: 60_000 } });
});

test.each([
  [["fly"], "unknown command 'fly'"],
  [["run", "reference", "--only", "duplicate-at-once"], "did you mean duplicates-at-once?"],
  [["run", "reference", "--only", ""], "--only: found nothing, expected the id of a scenario"],
  [["run", "--report-dir", ""], "Expected the path of a folder"],
  [["run", "--rounds", "0"], "Expected a whole number from 1 to"],
  [["run", "no-such.yaml"], "no-such.yaml: the target file cannot be read"],
  [["run", "--url", "http://example.com", "--request", "POST /orders"], "--allow-host example.com"],
  [["run", "--url", "nonsense", "--request", "POST /orders"], "--url: found"],
  [["run", "--url", "http://127.0.0.1:1", "--request", "orders"], "expected a method and a path"],
  [["run", "--url", "http://127.0.0.1:1", "--request", "POST /orders"], "ECONNREFUSED"],
  [
    ["run", "--url", "http://127.0.0.1:1", "--request", "POST /", "--body", "@no-such-file"],
    "no-such-file cannot be read",
  ],
  [["run", "targets/reference", "--contract", "strict"], "found --contract without --url, expected --url too"],
  [["run", "--request", "POST /", "--body", "{}"], "found --request, --body without --url, expected --url too"],
  [
    ["run", "targets/reference", "--url", "http://127.0.0.1:1", "--request", "POST /"],
    "found both the target file targets/reference and --url, expected one of them",
  ],
  [["zoo", "--target", "unicorn"], "found unicorn, expected one of"],
])("%j is a usage error in plain words", async (args, words) => {
  const { code, stderr } = await idemproof([
    ...args,
    ...(args[0] === "run" ? ["--report-dir", join(directory, "wrong")] : []),
  ]);
  expect(stderr).toContain(words);
  expect(stderr).not.toMatch(/^\s+at /m);
  expect(code).toBe(2);
});

test("a history can come from a pipe", async () => {
  const history = join(directory, "run", "history.ndjson");
  const script = `cat '${history}' | '${process.execPath}' dist/harness/cli/main.js check /dev/stdin`;
  expect(await runProcess("/bin/sh", ["-c", script], {})).toMatchObject({ code: 0, stderr: "" });
});

test("a reader that closes the pipe early does not change the exit code", async () => {
  const script = `{ '${process.execPath}' dist/harness/cli/main.js list; echo "code $?" >&2; } | true`;
  expect(await runProcess("/bin/sh", ["-c", script], {})).toMatchObject({ stderr: "code 0\n" });
});

test("the verdict is printed even if the reports cannot be written", async () => {
  const full = join(directory, "full");
  await mkdir(join(full, "report.json"), { recursive: true });
  const { code, stdout, stderr } = await idemproof([
    ...["check", join(directory, "run", "history.ndjson"), "--report-dir", full],
  ]);
  expect(stdout).toMatch(/\nERROR .* until then \d+ routes: \d+ passed.*\n$/);
  expect(stderr).toContain(`the reports cannot be written to ${full}`);
  expect(code).toBe(2);
});

test("a job summary that cannot be written does not change the exit code", async () => {
  const args = ["check", join(directory, "run", "history.ndjson"), "--report-dir", join(directory, "summary")];
  const { code, stdout, stderr } = await idemproof(args, { env: { GITHUB_STEP_SUMMARY: "/no/such/file" } });
  expect(stderr).toMatch(/^idemproof: the job's summary was not written \(ENOENT.*\)\n$/);
  expect(stdout).toContain("PASS");
  expect(code).toBe(0);
});
