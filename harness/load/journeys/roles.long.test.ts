import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { studioTarget } from "../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

test("a load finds a request log and a record of keys by experiment, under names without a meaning", {
  tags: "redis",
  timeout: 300_000,
}, async () => {
  const target = studioTarget("prices,bookings", { NAMES: "plain", COUNTS_CALLS: "1", REDIS_URL: "${redis}" });
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  const words = "load target.yaml --rate 4 --duration 1s --mix retries=90 --timeout 30s --lateness 60s --json";
  const { stdout, stderr } = await idemproof(words.split(" "), { directory });
  expect(JSON.parse(stdout || "{}"), stdout + stderr).toMatchObject({ violations: [], judged: { gaps: [] } });
  for (const role of ["request logs", "records of keys"]) expect(stdout).toContain(`(${role})`);
});
