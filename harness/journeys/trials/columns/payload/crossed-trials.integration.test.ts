import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";

const LIMIT = { timeout: 300_000 };
const SERVER = join(import.meta.dirname, "../../../../dev/testing/unfinished-key-server.js");
const SMOKE = `for (const path of ["/orders", "/tips", "/gifts"]) {
  const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body: '{"cents":1999}' });
}`;
const RUN = ["run", "target.yaml", "--quick", "--only", "other-payload-in-flight,expired-lease"];

async function run(more: object) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", ...more };
  const start = { command: `exec node ${JSON.stringify(SERVER)}`, env, ready: "GET /health" };
  const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
  const target = JSON.stringify({ name: "unfinished-keys", start, journeys });
  const directory = await temporaryFiles({ "smoke.mjs": SMOKE, "target.yaml": target });
  return { ...(await idemproof(RUN, { directory })), directory };
}

test("each defect of an unfinished key fails, and `again` replays its trial", LIMIT, async () => {
  const { stdout, directory } = await run({ BROKEN: "1" });
  expect(stdout).toMatch(
    /POST \/orders: when another cents comes with the key after its lease, a client gets the resp/,
  );
  expect(stdout).toMatch(/POST \/gifts: when another cents comes with the key of a running request/);
  expect(stdout).toMatch(/POST \/tips: .* twice when it pauses beyond the service's own timeout/);
  const again = await idemproof(["again"], { directory });
  expect(again.stdout, again.stderr).toContain("0 fixed, 3 failed again, 0 cannot tell");
});

test("both payloads may take effect after a lease, and a timeout may keep its key", LIMIT, async () => {
  const { code, stdout, directory } = await run({});
  expect(code, stdout).toBe(0);
  const history = await readFile(join(directory, "reports/latest/history.ndjson"), "utf8");
  for (const name of ["the service's timeout before", "its key at POST /tips while it runs"])
    expect(history).toContain(`"name":"${name}`);
});
