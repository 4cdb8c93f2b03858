import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

const command = `exec "${process.execPath}" "${join(import.meta.dirname, "../dev/testing/points-server.js")}"`;

async function runWith(rules: Readonly<Record<string, string>>, smoke: object = { command }, files = {}) {
  const start = {
    command,
    env: { PORT: "${port}", DATABASE_URL: "${postgres}", FORGETS: "" },
    ready: "GET /",
    replicas: 1,
  };
  const file = { name: "points", start, journeys: { smoke }, rules };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(file), ...files });
  return idemproof(["run", ".", "--json", "--route", "/bonuses", "--only", "duplicates-at-once"], { directory });
}

test("a rule that the recorded request breaks fails once, and a rule that holds does not", async () => {
  const { code, stdout, stderr } = await runWith({
    "no-bonus": "select * from bonuses",
    "one-bonus": "select count(*) from bonuses having count(*) > 1",
  });
  expect(code, stderr).toBe(1);
  expect(reportSchema.parse(JSON.parse(stdout)).invariants.flatMap(({ violations }) => violations)).toMatchObject([
    { kind: "broken-rule", route: { identity: { name: "a clean sequence", wrong: ["rule no-bonus: broken"] } } },
  ]);
});

test("a rule fails also if only a later request of a route breaks it", async () => {
  const steps = [5, -5, 7].map((amount, at) => ({
    request: { path: "/webhooks/bonuses", body: { id: `evt_3f9a1c7be20${at}`, type: "points.earned", amount } },
  }));
  const rules = { positive: "select * from bonuses where amount < 0" };

  const { code, stdout, stderr } = await runWith(rules, { file: "a.yaml" }, { "a.yaml": JSON.stringify({ steps }) });

  expect(code, stderr).toBe(1);
  expect(reportSchema.parse(JSON.parse(stdout)).invariants.flatMap(({ violations }) => violations)).toMatchObject([
    { kind: "broken-rule", route: { identity: { wrong: ["rule positive: broken"] } } },
  ]);
});

test("a query that fails only on the rows of a play ends the run with its error", async () => {
  const { code, stdout, stderr } = await runWith({ share: "select 1 from bonuses having 1 / (count(*) - 1) > 0" });
  expect([code, stdout + stderr]).toEqual([3, expect.stringMatching(/rules\.share: .*division by zero/)]);
});
