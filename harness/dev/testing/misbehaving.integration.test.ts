import { randomUUID } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../api/run/engine.ts";
import { loadScenarios } from "../../api/scenarios.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { idemproof, type Ran } from "./command.ts";
import { misbehaving, writeTargetFolder } from "./target-folder.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-misbehaving-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

/** This many orders take a run past its plain request and its first bursts. */
const MID_RUN = 30;

/** CI treats a violation as a false alarm, unless the target's name says that it is broken. */
const nameOf = (behaviour: string): string => (behaviour === "none" ? "correct" : "broken");

/** A run on the command line. */
async function runCommand(behaviour: string, ...args: readonly string[]): Promise<Ran> {
  const place = await writeTargetFolder(join(folder, behaviour), {
    name: nameOf(behaviour),
    start: { command: misbehaving(behaviour, MID_RUN) },
  });
  const reports = join(place, "report");
  const ran = await idemproof([
    "run",
    place,
    "--quick",
    "--report-dir",
    reports,
    "--only",
    "duplicates-at-once",
    ...args,
  ]);
  expect(`${ran.stdout}${ran.stderr}`).not.toMatch(/^\s+at .*:\d+:\d+\)?$/m);
  expect(ran.stderr).not.toContain("bug in Idemproof");
  return ran;
}

/** A run in this process. Returns the judgement, or the error that was thrown. */
async function runHere(
  behaviour: string,
  after: number,
  scenarios: readonly Scenario[],
  parts: Readonly<Record<string, unknown>> = {},
): Promise<unknown> {
  const place = await writeTargetFolder(join(folder, `${behaviour}-here-${after}-${randomUUID()}`), {
    name: nameOf(behaviour),
    start: { command: misbehaving(behaviour, after) },
    ...parts,
  });
  const target = await readTarget(place);
  return run(target, scenarios, {
    size: { seed: 1, rounds: 4, samples: 2, concurrency: 50 },
    timeoutMs: 1_500,
    directory: join(place, "report"),
    version: "0",
    command: "test",
    signal: new AbortController().signal,
    progress: { step: () => undefined, scenario: () => undefined },
  }).catch((error: unknown) => error);
}

describe.concurrent("a target that", () => {
  const lost = "the service was lost in mid-run: the service no longer responds";

  // The longest test comes first, because it mostly waits.
  test("stops responding during a run ends the run, with the default timeout", async () => {
    const { code, stdout } = await runCommand("silent");
    expect(stdout).toContain(`because ${lost}`);
    expect(stdout).not.toMatch(/^PASS/m);
    // Duplicates without a response may also be a violation.
    expect([1, 3]).toContain(code);
  });

  test("keeps its promises passes, so that the others fail for their behaviour", async () => {
    expect(await runCommand("none", "--rounds", "2")).toMatchObject({ code: 0 });
  });

  test.each<[string, string]>([
    ["exits", "got a connection that was closed before the response, expected 201; replica 0 ended with exit code 3"],
    ["silent", "got no response within 1500 ms, expected 201; the service's output is in the folder logs"],
    ["fails", 'got 500 with {"error":"out of order"}, expected 201; check `request`, `success`, and `callers`'],
    ["not-found", 'got 404 with {"error":"unknown"}, expected 201'],
    ["closes", "got a connection that was closed before the response, expected 201"],
    ["resets", "got a connection that was reset before the response, expected 201"],
    ["garbage", "got something that is not an HTTP response (Parse Error"],
    ["endless-headers", "expected 201; the service's output is in the folder logs"],
    ["endless-body", "got no response within 1500 ms, expected 201"],
    ["huge", "got a response too large to read completely, expected 201"],
    ["half-an-answer", "got a response that was cut off, expected 201"],
    ["refuses", "expected 201; the service's output is in the folder logs"],
    ["loses", "create was acknowledged, and within 3000 ms `effects` returned no row whose `operation` is its marker"],
  ])("%s at its first order is not ready, and the message says why", async (behaviour, words) => {
    const error = await runHere(behaviour, 0, []);
    expect(error).toMatchObject({ name: "Failure", code: "not-ready", message: expect.stringContaining(words) });
  });

  describe("keeps key records", () => {
    const records = { http: "GET /ledger", rows: "/records", columns: { key: "/key", state: "/state" } };

    test("with a state of its own for finished requests is not ready until its file names that state", async () => {
      expect(await runHere("none", 0, [], { records })).toMatchObject({
        code: "not-ready",
        message: expect.stringMatching(
          /create was acknowledged, and within 2000 ms the record of its key \S+ has the state done, expected one of completed: name the state of a finished request in `records\.completed`/,
        ),
      });
      expect(await runHere("none", 0, [], { records: { ...records, completed: ["done"] } })).toMatchObject({
        history: { attempts: 0 },
      });
    });

    test("in another place than its file says is not ready", async () => {
      expect(await runHere("none", 0, [], { records: { ...records, rows: "/none" } })).toMatchObject({
        code: "not-ready",
        message: expect.stringContaining("`records` returned no row with its key"),
      });
    });
  });

  test.each(["closes", "resets", "garbage", "endless-headers", "endless-body", "huge", "half-an-answer", "refuses"])(
    "%s during a run ends the run, which does not pass",
    async (behaviour) => {
      const judgement = await runHere(behaviour, MID_RUN, await loadScenarios(["duplicates-at-once"]));
      // Duplicates without a response may also be a violation.
      expect(["inconclusive", "fail"]).toContain((judgement as Judgement).result);
      expect((judgement as Judgement).reasons.join("\n")).toContain(lost);
    },
  );

  test("ends after its last response makes the run inconclusive, although no response is missing", async () => {
    const judgement = await runHere("leaves", MID_RUN, await loadScenarios(["duplicates-at-once"]));
    expect(judgement).toMatchObject({ result: "inconclusive" });
    expect((judgement as Judgement).reasons.join("\n")).toContain("the service was lost in mid-run: replica 0 ended");
  });

  test.each<[string, number, string]>([
    ["exits", 3, "because the service was lost in mid-run: replica 0 ended with exit code 3 (its output is in "],
    ["fails", 1, "FAIL"],
    ["loses", 1, "acknowledged-effect-exists"],
  ])("%s during a run is reported in the output", async (behaviour, code, words) => {
    const ran = await runCommand(behaviour, "--timeout", "2000", "--rounds", "4");
    expect(ran.stdout).toContain(words);
    expect(ran.code).toBe(code);
  });
});
