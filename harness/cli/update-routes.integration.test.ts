import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const PROJECT = {
  "server.js": `
require("node:http").createServer(async ({ method, url }, response) => {
  if (method === "DELETE" && url === "/account") return response.end();
  if (method === "POST") {
    const pay = () => fetch(process.env.BANK + url, { method, headers }).then(({ ok }) => ok, () => false);
    const headers = { "idempotency-key": crypto.randomUUID() };
    if (!(await pay()) && !(await pay())) response.statusCode = 502;
  }
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`,
  "target.yaml": `name: bank
start: { command: node server.js, env: { PORT: "\${port}", BANK: "\${dependency.bank}" }, ready: GET /, replicas: 1 }
dependencies: { bank: { key: { header: Idempotency-Key }, respond: { "POST /*": { body: {} } } } }
journeys: { smoke: { command: curl -sf -X POST $IDEMPROOF_URL/payouts } }`,
};
const UPDATE = ["run", ".", "--quick", "--update-routes"];

test("a route that was safe fails when it runs again, also in an update and from the history alone", async () => {
  const directory = await temporaryFiles({ ...PROJECT, "smoke.routes.yaml": "POST /payouts: refused" });
  const { code, stdout, stderr } = await idemproof(UPDATE, { directory });
  expect(code, stdout + stderr).toBe(1);
  expect(stdout).toMatch(/DELETE +\/account +not tested: no test reaches it/);
  expect(stdout).toContain("(an estimate from its source)");
  expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toMatch(
    /^POST \/payouts: refused\n.*\nlogs: \[\]\n.*\nunreached:\n {2}from: source\n {2}DELETE \/account: untested\n$/s,
  );
  await rm(join(directory, "smoke.routes.yaml"));
  const checked = await idemproof(["check", "reports/latest/history.ndjson"], { directory });
  expect(checked.stdout).toMatch(/✗ POST \/payouts +✗ [^\n]*runs again$.*: was safe/ms);
});

test("a new route that calls a provider again is a question, which an update does not answer", async () => {
  const directory = await temporaryFiles(PROJECT);
  const { code, stdout, stderr } = await idemproof(UPDATE, { directory });
  expect(code, stdout + stderr).toBe(3);
  expect(stdout).toContain("journeys.smoke.routes.POST /payouts: allowed");
  expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toContain("POST /payouts: runs again #");
});
