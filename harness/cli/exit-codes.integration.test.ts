/** Tests the promises of docs/reference/exit-codes.md that no feature test covers. The services here need no database. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof, MAIN, runProcess } from "../dev/testing/command.ts";
import { shopServer } from "../dev/testing/shop-server.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { BODY_BYTES_MAX } from "../journeys/record/recording-limits.ts";

/** Passes the client's key on to a bank, and calls again after an error. With `ALERTS`, it first reports that error. */
const SERVER = `
require("node:http").createServer(async ({ method, url, headers: { "idempotency-key": key } }, response) => {
  if (method === "DELETE" && url === "/account") return response.end();
  if (method !== "POST") return response.end("{}");
  const headers = { "content-type": "application/json", "idempotency-key": key ?? crypto.randomUUID() };
  const body = '{"amount":500,"currency":"eur"}';
  const call = (path) => fetch(process.env.BANK + path, { method, headers, body }).then(({ ok }) => ok, () => false);
  const mayRetry = async () => !process.env.ALERTS || call("/alerts");
  if (!(await call("/charges")) && !((await mayRetry()) && (await call("/charges")))) response.statusCode = 502;
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;
const ENV = { PORT: "${port}", BANK: "${dependency.bank}" };
const START = { command: "exec node server.cjs", env: ENV, ready: "GET /", replicas: 1, toxiproxy: false };
const PAY = "curl -sf -X POST $IDEMPROOF_URL/payments";
const HONOURS_KEYS = { key: { header: "Idempotency-Key" } };
const RETRY = ["--quick", "--only", "retry-after-answer"];

async function run(directory: string, ...args: readonly string[]) {
  const { code, stdout, stderr } = await idemproof(args, { directory });
  return { code, output: stdout + stderr };
}

async function runJourney({ bank = HONOURS_KEYS as object, start = {}, command = PAY }, ...args: readonly string[]) {
  const target = {
    name: "ignoresKeys" in bank ? "broken-payments" : "payments",
    start: { ...START, ...start },
    dependencies: { bank: { ...bank, respond: { "POST /charges": { body: { id: "${id}" } } } } },
    journeys: { smoke: { command, routes: { "POST /payments": "allowed" } } },
  };
  const directory = await temporaryFiles({ "server.cjs": SERVER, "target.yaml": JSON.stringify(target) });
  return await run(directory, "run", "target.yaml", "--quick", "--only", "each-call-fails", ...args);
}

/** The target file of a service that already runs. */
function targetAt(url: string, keys: object = {}): string {
  const operations = { order: { request: { path: "/orders", body: { amount: 1999, note: "${operation}" } } } };
  return JSON.stringify({ name: "shop", urls: [url], operations, contract: "neutral", ...keys });
}

test("cells that were left out, and a route that no test reaches, do not prevent a pass", async () => {
  const { code, output } = await runJourney({});
  expect(code, output).toBe(0);
  expect(output).toMatch(/DELETE +\/account +not tested/);
  expect(output).toMatch(/POST \/payments.*–/);
});

test("a payment that is repeated at a provider that ignores keys fails the run", async () => {
  const { code, output } = await runJourney({ bank: { ignoresKeys: true } });
  expect([code, output], output).toEqual([1, expect.stringContaining("POST /charges")]);
});

test("a repeated call is a question while its mock has neither `key` nor `ignoresKeys`", async () => {
  const { code, output } = await runJourney({ bank: {} });
  expect([code, output], output).toEqual([3, expect.stringContaining("dependencies.bank.ignoresKeys: true")]);
});

test("a call that only a trial makes, and that no mock describes, is inconclusive", async () => {
  const { code, output } = await runJourney({ start: { env: { ...ENV, ALERTS: "1" } } });
  expect([code, output], output).toEqual([3, expect.stringContaining("POST /alerts")]);
});

test("a failed migration stops the run with its log", async () => {
  const { code, output } = await runJourney({ start: { migrate: "echo table $((6 * 7)) is missing; false" } });
  expect([code, output], output).toEqual([2, expect.stringContaining("table 42 is missing")]);
});

test("a --route that matches nothing stops the run, and lists the routes", async () => {
  const { code, output } = await runJourney({}, "--route", "/refunds");
  expect([code, output], output).toEqual([2, expect.stringContaining("POST /payments")]);
});

test("a test that exceeds a size limit stops the run", async () => {
  const { code, output } = await runJourney({ command: `${PAY} -H 'content-length: ${BODY_BYTES_MAX + 1}'` });
  expect([code, output], output).toEqual([2, expect.stringContaining("128 MiB")]);
});

test("init stops if the test only reads", async () => {
  const directory = await temporaryFiles({ "server.cjs": SERVER });
  const commands = ["--start", START.command, "--record-command", "curl -sf $IDEMPROOF_URL/payments"];
  const { code, output } = await run(directory, "init", "--yes", "--skip-database-check", ...commands);
  expect([code, output], output).toEqual([2, expect.stringMatching(/no route/i)]);
});

test.each([0, 2])("an operation that works only %i times stops the run", async (times) => {
  let stock = times;
  await using shop = await shopServer({ execute: async () => (stock-- > 0 ? undefined : Promise.reject("sold out")) });
  const { code, output } = await run(await temporaryFiles({ "target.yaml": targetAt(shop.url) }), "run", ".", ...RETRY);
  expect([code, output], output).toEqual([2, expect.stringContaining("sold out")]);
});

test("operations without a watched effect pass only with `undecided: warn`, also in a matrix", async () => {
  await using shop = await shopServer();
  const directory = await temporaryFiles({
    "lenient.yaml": targetAt(shop.url, { tables: { undecided: "warn" } }),
    "careful.yaml": targetAt(shop.url, { name: "careful" }),
    "down.yaml": targetAt("", {
      name: "down",
      urls: undefined,
      start: { ...START, command: "false ${port}", env: {} },
    }),
  });
  expect(await run(directory, "run", "lenient.yaml", ...RETRY)).toMatchObject({ code: 0 });
  expect(await run(directory, "run", "careful.yaml", ...RETRY)).toMatchObject({ code: 3 });
  expect(await run(directory, "matrix", "lenient.yaml", "careful.yaml", ...RETRY)).toMatchObject({ code: 3 });
  const { code, output } = await run(directory, "matrix", "down.yaml", "careful.yaml", ...RETRY);
  expect([code, output], output).toEqual([2, expect.stringContaining("matrix.md")]);
});

test("detect reports differences from the contract without failing", async () => {
  await using shop = await shopServer();
  const directory = await temporaryFiles({ "target.yaml": targetAt(shop.url, { contract: "strict" }) });
  const { code, output } = await run(directory, "detect", "target.yaml");
  expect([code, output], output).toEqual([0, expect.stringContaining("≠")]);
});

test("`again` cannot tell after the target file has changed", async () => {
  await using shop = await shopServer({ ignoresKeys: true });
  const keys = { name: "broken-shop", contract: "strict" };
  const directory = await temporaryFiles({ "target.yaml": targetAt(shop.url, keys) });
  await run(directory, "run", "target.yaml", ...RETRY);
  await writeFile(join(directory, "target.yaml"), targetAt(shop.url, keys).replace("1999", "2999"));
  const { code, output } = await run(directory, "again");
  expect([code, output], output).toEqual([3, expect.stringContaining("CANNOT TELL")]);
});

test("Ctrl-C is the normal end of serve", async () => {
  const server = spawn(process.execPath, [MAIN, "serve"], { cwd: await temporaryFiles() });
  onTestFinished(() => void server.kill());
  await once(server.stdout, "data");
  server.kill("SIGINT");
  expect(await once(server, "exit")).toEqual([0, null]);
});

test("a shell reports the abort of a Node.js whose heap is full", async () => {
  const line = 'ulimit -c 0; "$0" --max-old-space-size=8 "$1" run --dry-run; exit $?';
  const { code, stderr } = await runProcess("/bin/sh", ["-c", line, process.execPath, MAIN], {});
  expect([code, stderr]).toEqual([134, expect.stringContaining("heap")]);
});
