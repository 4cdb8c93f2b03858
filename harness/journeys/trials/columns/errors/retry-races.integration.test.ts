// @module-tag toxiproxy
import { expect, test } from "vitest";
import { shippedTargets } from "../../../../api/target/targets.ts";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import { writeJourneyOf } from "../../../../dev/testing/zoo-journey.ts";
import { reportSchema } from "../../../../report/report.ts";

test.each([
  ["failed-key-taken-twice", "retries-after-failure", "fail", "atomic-takeover"],
  ["complete-without-condition", "expired-lease", "fail", "fence-stalled-work"],
  ["reference", "retries-after-failure,expired-lease", "pass", undefined],
])("a journey of one request to %s, with %s, is a %s", async (id, only, verdict, repair) => {
  const directory = await temporaryFiles({});
  await writeJourneyOf((await shippedTargets()).find((one) => one.id === id)?.path ?? "", directory);
  const { stdout } = await idemproof(["run", ".", "--quick", "--bail", "--json", "--only", only], { directory });
  const report = reportSchema.parse(JSON.parse(stdout));
  expect([report.verdict, report.causes?.[0]?.repair]).toEqual([verdict, repair]);
});
