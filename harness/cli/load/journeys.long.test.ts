/** Tests `load` and `bench` on the wallet, which has only a journey. That uses a fixed owner and sequential ids. */
import { join } from "node:path";
import { test } from "vitest";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const WALLET = join(PROJECT, "targets", "examples", "wallet");

async function atWallet(words: string, BUGS = "") {
  const args = `${words} --seed 7 --timeout 30s --lateness 60s --json`.split(" ");
  const { code, stdout, stderr } = await idemproof([...args, WALLET, "--report-dir", await temporaryFiles({})], {
    env: { BUGS },
  });
  return { code, output: stdout + stderr, report: JSON.parse(stdout || "{}") };
}

test("a load finds no harm in the wallet, fails it without a lock, and a bench measures a route", {
  timeout: 400_000,
}, async ({ expect }) => {
  const load = "load --rate 15 --duration 2s --mix duplicates=80,retries=15";
  const [right, broken, bench] = await Promise.all([
    atWallet(load),
    atWallet(load, "refund"),
    atWallet("bench --route /payments --rate 15 --duration 2s"),
  ]);
  // On a slow machine no journey ends within the traffic, and the figures are inconclusive.
  expect(right.report, right.output).toMatchObject({ violations: [], judged: { gaps: [], hasGroundTruth: true } });
  expect(right.report.total.byOperation["POST /payments/:id/refund"]).toMatchObject({ operations: 30, errors: 0 });
  expect(right.report.watched.omitted.join()).not.toContain("records of keys");
  expect(broken.code, broken.output).toBe(1);
  expect(broken.report.violations[0].message).toContain("wallets.balance");
  expect(bench.report.targets?.[0], bench.output).toMatchObject({
    operation: "POST /wallets/:id/payments",
    verdict: "pass",
  });
  for (const name of ["first-use", "replay"])
    expect(bench.report.targets[0].classes).toContainEqual(
      expect.objectContaining({ class: name, left: null, strayed: 0 }),
    );
});
