import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { SHORT_SCENARIOS, switchableApi } from "../../dev/testing/switchable-api.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { type Report, reportSchema } from "../../report/report.ts";
import { type Progress, run } from "../index.ts";

const RUN = ["run", "target.yaml", "--quick", "--seed", "7", "--only", SHORT_SCENARIOS.join(",")];
const EFFECTS = { http: "GET /ledger", rows: "", columns: { operation: "/operation" } };
/** The index of the first ledger read after the first scenario. That scenario reads the ledger once itself. */
const FIRST_LOOK = 1;

async function project(more: object = {}) {
  const api = await switchableApi();
  const target = JSON.stringify({ ...JSON.parse(api.target), effects: EFFECTS, ...more });
  const cwd = await temporaryFiles({ "target.yaml": target });
  return {
    api,
    cwd,
    command: (...args: string[]) => idemproof(args, { directory: cwd }),
    call: (onProgress: (progress: Progress) => void) =>
      run("target.yaml", { cwd, quick: true, seed: 7, only: SHORT_SCENARIOS, bail: true, onProgress }),
  };
}

function leftOut({ scenarios }: Report): readonly string[] {
  return scenarios.flatMap(({ id, skipKind }) => (skipKind === "bail" ? id : []));
}

test("a failure is printed once when it is found, and --bail ends the run there unless it is known", async () => {
  const { api, command } = await project();
  api.isBroken = true;
  const whole = await command(...RUN, "--report-dir", "whole");
  expect(whole.stderr.match(/^failed: .*?:/gm)).toEqual([
    "failed: scenario retry-after-answer violated at-most-one-effect:",
  ]);

  const bailed = await command(...RUN, "--bail", "--json");
  const report = reportSchema.parse(JSON.parse(bailed.stdout));
  expect([bailed.code, report.verdict]).toEqual([1, "fail"]);
  expect(leftOut(report)).toEqual(["distinct-keys-at-once", "missing-key"]);
  expect(report.reasons).toEqual(["a scenario failed, and then --bail left out 2 scenarios"]);
  const history = "reports/latest/history.ndjson";
  expect((await command("check", history)).code).toBe(1);
  // The scenarios that were left out may hide a new failure.
  expect((await command("check", history, "--known", "reports/latest/report.json")).code).toBe(3);

  const known = await command(...RUN, "--bail", "--json", "--known", "whole/report.json");
  expect([known.code, leftOut(JSON.parse(known.stdout))]).toEqual([0, []]);
  expect(known.stderr).not.toContain("failed:");
});

test("a shard that bails fails the merge, and leaves out the deliveries", async () => {
  const paid = { webhook: "POST /hooks", id: "/id", body: { id: "${message}", note: "${operation}" } };
  const { api, command, cwd } = await project({ deliveries: { paid } });
  api.isBroken = true;
  expect(await command(...RUN, "--bail", "--shard", "1/1", "--report-dir", "shard")).toMatchObject({ code: 1 });
  expect(await readFile(join(cwd, "shard", "report.md"), "utf8")).toContain("deliveries] not tested: --bail");
  expect((await command("merge", "shard")).code).toBe(1);
});

test("an effect that comes a moment late is no failure", async () => {
  const { api, call } = await project();
  const types = new Set<string>();
  let readings = 0;
  const report = await call(({ type }) => {
    if (type === "scenario" && !types.has(type)) api.shown = (all) => (readings++ <= FIRST_LOOK ? [] : all);
    types.add(type);
  });
  expect(readings).toBeGreaterThan(FIRST_LOOK);
  expect([report.verdict, types.has("failure"), report.warnings]).toEqual(["pass", false, []]);
});

test("a run starts again if the last reading does not confirm the failure that ended it", async () => {
  const { api, call } = await project();
  let readings = 0;
  const report = await call(({ type }) => {
    if (type === "scenario") api.shown = (all) => (readings++ === FIRST_LOOK ? [...all, ...all] : all);
  });
  expect(report.warnings).toEqual([expect.stringContaining("starts again without --bail")]);
  expect([report.verdict, leftOut(report)]).toEqual(["pass", []]);
});
