import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import type { Report } from "../../report/report.ts";

const SERVER = join(import.meta.dirname, "..", "..", "dev", "testing", "related-server.js");

function event(status: string, created: number) {
  const object = { id: "sub_${operation}", status };
  const body = { id: "${message}", type: "customer.subscription.updated", created, data: { object } };
  return { webhook: "POST /overwrite/hook", id: "/id", body };
}

test("a failure of a group gets a recipe, a control, and a trace, and `again` plays that recipe", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-recipe-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const target = await writeTargetFolder(join(directory, "target"), {
    start: { command: `exec ${process.execPath} ${SERVER}`, env: { PORT: "${port}", DATABASE_URL: "${postgres}" } },
    operations: undefined,
    effects: undefined,
    deliveries: { due: event("past_due", 1_700_000_000), ended: event("canceled", 1_700_000_060) },
    related: { plan: { inOrder: ["due", "ended"] } },
  });
  const run = ["run", `${target}/target.yaml#related`, "--quick", "--report-dir", "found"];
  const { stdout } = await idemproof(run, { directory, env: { IDEMPROOF_NO_MINIMISE: "" } });
  expect(stdout).toMatch(/fails +send ended, send due \(3 of 3\)\n +is fine +send due, send ended \(3 of 3\)/);
  const report: Report = JSON.parse(await readFile(join(directory, "found", "report.json"), "utf8"));
  const { recipe, violation = "" } = report.causes?.[0] ?? {};
  expect(recipe?.controls).toMatchObject([{ without: "order" }]);
  expect(recipe?.failure.trace?.rows.flatMap(({ mark }) => mark ?? [])).toEqual([
    "the last write to plans, which is wrong at the end",
  ]);

  const replay = await idemproof(["again", "found/report.json", violation, "--times", "1"], { directory });
  expect(replay.stderr).toContain("each repeat runs the recipe");
  expect(replay.stdout).toContain("failed again in 1 of 1");
});
