// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const LIMIT = { timeout: 400_000 };
const SERVER = join(import.meta.dirname, "../../../dev/testing/stall-server.js");
const SMOKE = `const send = (method, path, body, headers) =>
  fetch(process.env.IDEMPROOF_URL + path, { method, body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } })
    .then((one) => one.json());
const ann = { authorization: "Bearer " + (await send("POST", "/signup", { email: "ann@example.com" })).token };
const post = (path, body = {}) => send("POST", path, body, { ...ann, "idempotency-key": crypto.randomUUID() });
await post("/carts/" + (await send("PUT", "/cart", { cents: 300 }, ann)).cart + "/hold");
await send("PUT", "/cart", { cents: 700 }, ann);
const payment = await post("/payments", { order: (await post("/orders")).id });
await post("/payments/" + payment.id + "/refunds");`;
const ONLY = "each-field-changed,other-payload-in-flight,same-key-other-resource,same-key-other-caller,missing-key";

async function stall(more: object) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", ...more };
  const start = { command: `exec node ${JSON.stringify(SERVER)}`, env, ready: "GET /health" };
  const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
  const directory = await temporaryFiles({
    "smoke.mjs": SMOKE,
    "target.yaml": JSON.stringify({ name: "stall", start, journeys }),
  });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--only", ONLY], { directory });
  const { routes = [] }: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
  const marksOf = (column: string) =>
    ["/carts/:id/hold", "/orders", "/payments", "/payments/:id/refunds"].map(
      (path) =>
        routes.find(({ route }) => route === `POST ${path}`)?.cells?.find(({ situation }) => situation === column)
          ?.state,
    );
  return { code, output: stdout + stderr, directory, payload: marksOf("payload"), user: marksOf("user") };
}

test("a test with one user and one order fails for a second of each, and `again` makes them anew", LIMIT, async () => {
  const { output, directory, payload, user } = await stall({ BROKEN: "1" });
  expect({ payload, user }, output).toEqual({
    payload: ["fail", "pass", "fail", "fail"],
    user: ["pass", "fail", "pass", "pass"],
  });
  const again = await idemproof(["again"], { directory });
  expect(again.stdout, again.stderr).toContain("0 fixed, 3 failed again, 0 cannot tell");
});

test("the correct stall earns its ticks for payloads and users", LIMIT, async () => {
  const { code, output, payload, user } = await stall({});
  expect([code, ...new Set([...payload, ...user])], output).toEqual([0, "pass"]);
});
