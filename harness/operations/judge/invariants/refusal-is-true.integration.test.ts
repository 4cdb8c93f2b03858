/** Whole runs against a real checkout whose contract promises little, and lists its 400 as "in flight". */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = fileURLToPath(new URL("../../../dev/testing/checkout-server.js", import.meta.url));

async function checkout(defect: string, command: readonly string[]) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-checkout-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const body = { items: [{ count: 1, note: "${operation}" }] };
  await writeTargetFolder(directory, {
    name: defect === "none" ? "checkout" : "broken-checkout",
    start: {
      command: `exec '${process.execPath}' '${SERVER}'`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}", DEFECT: defect },
      replicas: 2,
    },
    operations: { checkout: { request: { method: "POST", path: "/checkout", body }, success: [201] } },
    contract: { extends: "klarna-om", key: { placement: { header: "Idempotency-Key" } }, inFlight: { answers: [400] } },
    effects: { sql: "select note as operation from items", on: "postgres" },
    totals: { sql: "select note as operation, count(*) as payments from payments group by 1", on: "postgres" },
  });
  const { stdout, stderr } = await idemproof([...command, "target.yaml", "--json"], { directory });
  expect(stdout, stderr).not.toBe("");
  return stdout;
}

const run = async (defect: string, only: string): Promise<Report> =>
  JSON.parse(await checkout(defect, ["run", "--quick", "--seed", "7", "--only", only]));

const DEFECTS = [
  ["payment-first", "each-write-refused", "fails-for-good"],
  ["payment-before-key", "retry-after-answer", "wrong-answer"],
  ["items-kept", "invalid-last-item", "twice"],
] as const;

test.each(DEFECTS)("the defect %s shows in %s as the harm %s", async (defect, scenario, harm) => {
  const { verdict, causes } = await run(defect, scenario);
  expect([verdict, causes?.[0]?.harm]).toEqual(["fail", harm]);
});

test("the correct checkout passes the same scenarios", async () => {
  const { verdict, scenarios } = await run("none", DEFECTS.map(([, scenario]) => scenario).join());
  expect(verdict, JSON.stringify(scenarios)).toBe("pass");
});

test("detect does not take a business refusal for the response to a duplicate in flight", async () => {
  expect(await checkout("payment-first", ["detect"])).toContain("duplicates get a final refusal");
});
