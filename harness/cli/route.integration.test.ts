import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

const command = `"${process.execPath}" "${join(import.meta.dirname, "../dev/testing/points-server.js")}"`;

const FILE = {
  name: "points",
  start: {
    command: `FORGETS=$(cat forgets) exec ${command}`,
    env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
    ready: "GET /",
    replicas: 1,
  },
  journeys: { smoke: { command } },
  rules: { "no-debit": "select id from bonuses where amount < 0" },
};

test("one route of a journey fails with its trace and its repair, and `again` sees its fix", async () => {
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(FILE), forgets: "bonuses rewards" });
  const { stdout } = await idemproof(["run", ".", "--quick", "--json", "--route", "/bonuses"], { directory });
  const { routes, causes, watched, invariants } = reportSchema.parse(JSON.parse(stdout));
  expect(routes).toMatchObject([{ route: "POST /webhooks/bonuses", result: "fail", repeat: "runs-again" }]);
  expect(causes).toMatchObject([{ repair: "recognise-retries" }]);
  expect(causes?.[0]?.recipe?.failure.trace?.rows.find(({ mark }) => mark)?.text).toContain("insert into bonuses");
  expect(watched?.rules).toEqual(["no-debit"]);
  expect(invariants.map(({ id }) => id)).not.toContain("owner-rules-hold");

  await writeFile(join(directory, "forgets"), "rewards");
  expect((await idemproof(["again"], { directory })).stdout).toMatch(/FIXED +POST \/webhooks\/bonuses/);
});
