import { expect, test } from "vitest";
import { shippedTargets } from "../../../api/target/targets.ts";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { writeJourneyOf } from "../../../dev/testing/zoo-journey.ts";
import { reportSchema } from "../../../report/report.ts";

const TIMEOUT_MS = 400_000;

async function fuzz(id: string, seed: number, budget: string) {
  const directory = await temporaryFiles({});
  await writeJourneyOf(
    (await shippedTargets()).find((one) => one.id === id)?.path ?? "",
    directory,
    id !== "reference",
  );
  const args = ["fuzz", ".", "--json", "--seed", String(seed), "--budget", budget];
  const { code, stdout, stderr } = await idemproof(args, { directory });
  return { code, directory, stderr, report: reportSchema.parse(JSON.parse(stdout)) };
}

test.each([
  ["takeover-only-once", 1, "expire-claims", 2],
  ["takeover-ignores-payload", 1, "compare-before-takeover", 2],
  ["token-restarts-after-release", 1, "fence-stalled-work", 3],
])(
  "a journey to %s fails in a shrunk sequence, which `again` repeats",
  async (id, seed, repair, length) => {
    // The fuzzer stops as soon as its only route fails, so the test does not use the whole five minutes.
    const { code, directory, stderr, report } = await fuzz(id, seed, "5m");
    expect(code).toBe(1);
    expect(report.causes).toMatchObject([{ repair }]);
    // Shrinking has a time limit. If a slow machine reaches it, the run says so, and the sequence may stay longer.
    const expected = stderr.includes("shrinking stopped after") ? expect.any(Number) : length;
    expect(report.causes?.[0]).toHaveProperty("recipe.steps.0.only.trials.0.steps.length", expected);
    expect((await idemproof(["again"], { directory })).code).toBe(1);
  },
  TIMEOUT_MS,
);

test(
  "the reference passes, and a sample of sequences earns no tick",
  async () => {
    const { code, report } = await fuzz("reference", 1, "40s");
    const states = Object.fromEntries(report.routes?.[0]?.cells?.map((one) => [one.situation, one.state]) ?? []);
    expect(states).toMatchObject({ errors: "limit", user: "limit" });
    const errors = report.routes?.[0]?.cells?.find(({ situation }) => situation === "errors");
    expect(errors?.trials.map(({ result }) => result)).toContain("right");
    expect(JSON.stringify(report)).toContain("`fuzz` does not test races between flows");
    expect(code).toBe(0);
  },
  TIMEOUT_MS,
);

test("a budget that ends before the first sequence gives no pass", async () => {
  expect((await fuzz("reference", 1, "1s")).code).toBe(3);
});
