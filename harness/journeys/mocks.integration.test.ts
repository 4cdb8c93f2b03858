// @module-tag toxiproxy
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const FILES = {
  "server.mjs": `import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
createServer(async ({ url, headers }, response) => {
  const key = headers["idempotency-key"];
  if (url === "/notes") writeFileSync(process.env.FOLDER + "/note", "seen");
  if (!url.startsWith("/payouts")) return response.end();
  const options = { method: "POST", body: url, headers: { "idempotency-key": process.env.BUG ? crypto.randomUUID() : key } };
  const reply = await fetch(process.env.BANK + "/v1/payouts", options).catch(() => null);
  const payout = await reply?.json().catch(() => null);
  response.writeHead(payout?.state === "sent" || reply?.status === 422 ? 200 : 502).end();
}).listen(process.env.PORT, "127.0.0.1");`,
  "test.mjs": `for (const path of ["/notes", "/payouts", "/payouts?other"]) {
  const headers = path === "/notes" ? {} : { "idempotency-key": crypto.randomUUID() };
  if (!(await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers })).ok) process.exit(1);
}`,
};

async function runWith(bank: object, variables: object = {}, ...flags: string[]) {
  const directory = await temporaryFiles(FILES);
  const env = { PORT: "${port}", FOLDER: "${scratch}", BANK: "${dependency.bank}", ...variables };
  const start = { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 };
  const target = { name: "payouts", start, dependencies: { bank }, journeys: { smoke: { command: "node test.mjs" } } };
  await writeFile(join(directory, "target.yaml"), JSON.stringify(target));
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
  return { code, output: stdout + stderr };
}

/** Starts a mock bank that honours idempotency keys, and has funds for `payoutsMax` payouts. */
async function teamsBank(payoutsMax: number): Promise<object> {
  const keys: unknown[] = [];
  const server = createServer(({ headers: { "idempotency-key": key } }, response) => {
    if (!keys.includes(key) && keys.length < payoutsMax) keys.push(key);
    response
      .writeHead(keys.includes(key) ? 201 : 422)
      .end(JSON.stringify({ id: `po_${keys.indexOf(key)}`, state: "sent" }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { forward: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, key: { header: "Idempotency-Key" } };
}

test("a test that fails on a guessed response gets lines with which it passes", async () => {
  const { code, output } = await runWith({ respond: { "POST /*": { body: { id: "${id}" } } } });
  expect(code, output).toBe(2);
  expect(output).toContain(
    'POST /v1/payouts at bank got 200 {"id":"id_…"}. The service seems to read state (server.mjs:10)',
  );
  const { bank } = parse(output.slice(output.indexOf("  dependencies:"))).dependencies;
  expect(await runWith(bank, {}, "--route", "POST /notes", "--except", "race")).toMatchObject({ code: 0 });
});

test("a service that passes its key on to the team's own mock passes", async () => {
  const { code, output } = await runWith(await teamsBank(Infinity), {}, "--route", "POST /payouts");
  expect(code, output).toBe(0);
});

test("a mock whose balance may hide a second payout leaves only that route undecided", async () => {
  // Leave out races, because a race between the two routes would be undecided for both.
  const { code, output } = await runWith(await teamsBank(2), { BUG: "1" }, "--except", "race");
  expect(code, output).toBe(3);
  expect(output).toMatch(/a trial of POST \/payouts was not judged: .* its 422 to POST \/v1\/payouts/);
  expect(output).not.toMatch(/\? POST \/notes/);
});
