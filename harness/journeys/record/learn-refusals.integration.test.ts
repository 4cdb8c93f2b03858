// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { studioTarget } from "../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Report } from "../../report/report.ts";

const ONLY = "orders-of-equal-requests,each-write-refused,declined-charge";
const SMOKE = `for (const path of ["/recargas", "/cobrancas"]) {
  const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body: '{"valor":1250}' });
}`;

test.each([
  ["refusals inside a 200 and in Portuguese raise no alarm", {}, "pass"],
  ["a success without its work fails in any envelope and language", { BROKEN: "1" }, "fail"],
])("%s", { timeout: 300_000 }, async (_, env, expected) => {
  const target = studioTarget("", env, "envelope");
  const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({ ...target, journeys }),
    "smoke.mjs": SMOKE,
  });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", "--only", ONLY], { directory });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  expect(
    routes.map(({ result }) => result),
    ran.stdout + ran.stderr,
  ).toEqual([expected, expected]);
});
