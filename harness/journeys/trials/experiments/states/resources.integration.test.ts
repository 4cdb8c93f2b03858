// @module-tag toxiproxy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";

const SERVER = join(import.meta.dirname, "../../../../dev/testing/supplies-server.js");
const SMOKE = `const url = process.env.IDEMPROOF_URL;
const post = (path, body = {}, headers = {}) => fetch(url + path, { method: "POST", body: JSON.stringify(body), headers: {
  "content-type": "application/json", "idempotency-key": crypto.randomUUID(), ...headers } }).then((one) => one.json());
for (const step of ["/send", "/unpack"]) await post("/parcels/" + (await post("/parcels", { code: "lamp", quantity: 2 })).id + step);
const bill = "/bills/" + (await post("/bills")).id;
const { turn } = await post(bill + "/pay", {}, { "if-match": (await fetch(url + bill)).headers.get("etag") });
await post(bill + "/refund", { seen: turn });
await post("/payouts", { amount: 300 });
await post("/courses/7/enrol");`;

test("other test data neither fails a saved line nor switches it off", { timeout: 600_000 }, async () => {
  const directory = await temporaryFiles({ "smoke.mjs": SMOKE });
  const run = async (SEEDED: string, DEFECTS: string, ...flags: string[]) => {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}", SEEDED, DEFECTS };
    const start = { command: `exec node ${JSON.stringify(SERVER)}`, env, ready: "GET /", replicas: 1 };
    const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
    await writeFile(join(directory, "target.yaml"), JSON.stringify({ name: "supplies", start, journeys }));
    const words = [
      "run",
      "target.yaml",
      "--quick",
      "--no-minimise",
      "--only",
      "same-fact",
      "--except",
      "race",
      ...flags,
    ];
    const { code, stdout, stderr } = await idemproof(words, { directory });
    return { code, output: (stdout + stderr).replace(/\s+/g, " ") };
  };
  const first = await run("1", "none", "--update-routes");
  expect(first.code, first.output).toBe(0);

  // The purse is empty after one payment, so the second payment shows only after a refill.
  const broken = await run("1", "sent,paid,refunded,funds,chair", "--verbose");
  for (const step of [
    "unpack",
    "pay",
    "refund",
    "payouts with too little entries.amount",
    "enrol with too little courses.chairs",
  ])
    expect(broken.output).toContain(`\`${step}\` was refused, and now moves an amount`);

  const snapshot = join(directory, "smoke.routes.yaml");
  const saved = await readFile(snapshot, "utf8");
  await writeFile(snapshot, saved.replace("  bills:\n", "$&    after settle: { refused: [pay] }\n"));
  const line = saved.split("\n").indexOf("  bills:") + 2;
  const plenty = await run("500", "none");
  expect(plenty.code, plenty.output).toBe(3);
  expect(plenty.output).not.toContain("on the way");
  expect(plenty.output).toContain("would go unnoticed. To give up that guard, delete");
  expect(new Set(plenty.output.match(/delete lines? [\d, ]+ of \S+/g))).toEqual(
    new Set([`delete line ${line} of smoke.routes.yaml,`]),
  );
});
