// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";

/**
 * A payment makes one call for each of `STEPS`, and waits `SLOW_MS` after an error. After an error at the call
 * `FLAW` or a later one, that call gets a new key. With `MARK`, the first disconnect of a client ends the token for good.
 * With `SESSIONS`, only the process that has issued a token knows it.
 */
const SERVICE = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
const { FLAW, STEPS, SLOW_MS = 0, MARK, SESSIONS, BANK, PORT } = process.env;
const tokens = new Set();
let hasFailed = false;
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  if (url === "/login") return response.end(JSON.stringify({ token: [...tokens.add(crypto.randomUUID())].at(-1) }));
  if (SESSIONS && !tokens.has(headers.authorization.slice("Bearer ".length))) return response.writeHead(401).end("{}");
  if (MARK && existsSync(MARK) && readFileSync(MARK, "utf8") === headers.authorization) return response.writeHead(401).end("{}");
  response.on("close", () => MARK && !response.writableEnded && !existsSync(MARK) && writeFileSync(MARK, headers.authorization));
  const isRetry = hasFailed;
  hasFailed = false;
  for (const step of STEPS.split(",")) {
    const key = isRetry && step === FLAW ? crypto.randomUUID() : step + headers["idempotency-key"];
    const call = { method: "POST", headers: { "idempotency-key": key, "content-type": "application/json" }, body: '{"amount":500}' };
    const { status } = await fetch(BANK + "/" + step, call).catch(() => ({ status: 0 }));
    if (status === 402) return response.writeHead(402).end("{}");
    hasFailed = status !== 200 && STEPS.indexOf(step) >= STEPS.indexOf(FLAW);
    if (status !== 200) return sleep(Number(SLOW_MS)).then(() => response.writeHead(503).end("{}"));
  }
  response.end("{}");
}).listen(PORT, "127.0.0.1");`;

const SMOKE = `const { token } = await (await fetch(process.env.IDEMPROOF_URL + "/login", { method: "POST" })).json();
const headers = { authorization: "Bearer " + token, "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/pay", { method: "POST", headers });`;

const SLOW = { STEPS: "holds,fees,taxes,charges,payouts,transfers", SLOW_MS: "1000" };

async function run(env: Record<string, string>, environments: number, only: string) {
  const target = {
    name: "turns",
    start: {
      command: "exec node server.mjs",
      env: { ...env, PORT: "${port}", BANK: "${dependency.bank}" },
      ready: "GET /",
      sandbox: environments > 1,
      replicas: 1,
    },
    dependencies: { bank: { respond: { "POST /*": { body: {} } }, key: { header: "Idempotency-Key" } } },
    journeys: { smoke: { command: "node smoke.mjs", environments } },
  };
  const files = { "server.mjs": SERVICE, "smoke.mjs": SMOKE, "target.yaml": JSON.stringify(target) };
  const directory = await temporaryFiles(files);
  const flags = ["--quick", "--verbose", "--no-minimise", "--report-dir", "out", "--only", only];
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", ...flags], { directory });
  const lines = (await readFile(join(directory, "out", "history.ndjson"), "utf8")).trim().split("\n");
  const trials: readonly RouteTrial[] = lines.flatMap((line) => JSON.parse(line).group?.trials ?? []);
  return { code, output: stdout + stderr, lines, faults: trials.filter(({ kind }) => kind === "fault") };
}

test("two environments share the slow errors of one route, and play each once", async () => {
  const { code, output, faults } = await run(SLOW, 2, "each-call-fails");
  const [words, stories] = [faults.map((one) => one.words), faults.map(({ story }) => story)];
  // Each call fails and loses its reply. Each but the first also fails after a duplicate.
  expect([code, words.length, new Set(words).size, new Set(stories).size], output).toEqual([0, 17, 17, 2]);
});

test("the first wrong trial of the list shows a defect, although a helper meets a later one before it", async () => {
  const { code, output, faults } = await run({ ...SLOW, FLAW: "payouts" }, 2, "each-call-fails");
  const [first] = faults.filter(({ end }) => end.isSecondPlay).map(({ words }) => words);
  expect([code, first], output).toEqual([1, "POST /pay with a failed call to POST /payouts at bank"]);
  expect(new Set(faults.flatMap(({ end, story }) => (end.isSecondPlay ? [story] : []))).size).toBe(1);
});

test("a decline that has waited for its control run is played again if the token ends before that", async () => {
  const env = { STEPS: "charges", MARK: join(await temporaryFiles({}), "ended") };
  const { code, output, faults } = await run(env, 1, "declined-charge,disconnect-during-call");
  expect(output).toContain("recording smoke again");
  expect([code, faults.map(({ words }) => words)], output).toEqual([
    0,
    [
      "POST /pay with a decline of its call to POST /charges at bank",
      "POST /pay with a disconnect during its call to POST /charges at bank",
    ],
  ]);
});

test("a kill that ends the sessions costs a route only its cell `crash`", async () => {
  const { output, lines } = await run({ STEPS: "charges", SESSIONS: "1" }, 1, "each-call-fails,holder-killed");
  expect(lines.join()).toContain("Keep its sessions and other state in a store");
  // The legend and the list of columns that --only leaves out have these words too.
  expect(output).not.toMatch(/(?<!– )not tested(?!: retry, )|recording smoke again|stopped working/);
});
