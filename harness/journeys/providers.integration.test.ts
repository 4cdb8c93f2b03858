import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const SERVER = join(PROJECT, "dist/harness/dev/testing/payout-server.js");
const TEST = `const post = async (path, body, headers) => (await fetch(process.env.IDEMPROOF_URL + path,
  { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } })).json();
const users = [await post("/login", { username: "ann" }), await post("/login", { username: "ben" })];
for (const { token } of users) for (const route of process.argv.slice(2))
  await post("/" + route + "/17", { amount: 1200, currency: "SEK" }, { authorization: token, "idempotency-key": crypto.randomUUID() });`;

async function run(routes: readonly string[], only: string) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", BANK: "${dependency.bank}" };
  const target = {
    name: "broken-payouts",
    start: { command: `exec node ${SERVER}`, env, ready: "GET /", replicas: 1 },
    dependencies: { bank: { respond: { "POST /*": { body: { id: "${id}" } } }, ignoresKeys: true } },
    journeys: { smoke: { command: `node test.mjs ${routes.join(" ")}` } },
  };
  const source = await readFile(SERVER, "utf8");
  const directory = await temporaryFiles({
    "test.mjs": TEST,
    "server.mjs": source,
    "target.yaml": JSON.stringify(target),
  });
  const chosen = routes.flatMap((route) => ["--route", `POST /${route}/:id`]);
  const { stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", only, ...chosen], { directory });
  const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
  const rows = routes.map((route) => report.routes?.find((one) => one.route === `POST /${route}/:id`));
  const failed = rows.map((row) =>
    (row?.cells ?? [])
      .flatMap(({ trials }) => trials.flatMap(({ name, result }) => (result === "failed" ? name : [])))
      .join("\n"),
  );
  return { stdout, rows, failed };
}

test("without provider keys, only a route that asks the provider properly passes", { timeout: 300_000 }, async () => {
  const { stdout, rows, failed } = await run(
    ["right", "blind", "hopeful", "unscoped"],
    "each-call-fails,expired-lease",
  );
  expect(
    rows.map((row) => row?.result),
    stdout,
  ).toEqual(["pass", "fail", "fail", "fail"]);
  expect(rows[0]?.cells?.find(({ situation }) => situation === "lease")?.state).toBe("limit");
  expect(failed[2]).toContain("a failed call to GET /wires");
  expect(failed[3]).toContain("from another user");
  expect(stdout).toContain('respond.GET /wires: { finds: "POST /wires", body: { wires: [] } }');
});

test("a key must cover each field and the object, and outlast a sign-in", { timeout: 300_000 }, async () => {
  const only = "each-field-changed,same-key-other-caller,same-key-other-resource";
  const { stdout, rows, failed } = await run(["right", "careless"], only);
  expect(
    rows.map((row) => row?.result),
    stdout,
  ).toEqual(["pass", "fail"]);
  for (const trial of ["another currency", "another urgent", "another object", "a second credential"])
    expect(failed[1]).toContain(trial);
});

test("a takeover must renew its lease, and a replay must be the user's own", { timeout: 300_000 }, async () => {
  const { stdout, rows } = await run(
    ["right", "unrenewed", "leaky"],
    "each-call-fails,retries-after-failure,same-key-other-caller",
  );
  expect(
    rows.map((row) => row?.result),
    stdout,
  ).toEqual(["pass", "fail", "fail"]);
  expect(stdout).toContain("a retry got the result of another user");
});
