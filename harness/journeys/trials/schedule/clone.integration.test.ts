// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";

/** A service whose sessions are files, or with `FLAW=memory` in its memory. With `FLAW=address`, they name its mock. */
const SERVICE = `import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
const { FLAW, DATA, BANK, PORT } = process.env;
const known = new Set();
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  if (url === "/login") {
    const token = crypto.randomUUID();
    known.add(token);
    writeFileSync(DATA + "/" + token + ".json", JSON.stringify({ bank: FLAW === "address" ? BANK : "usual" }));
    return response.end(JSON.stringify({ token }));
  }
  const token = headers.authorization?.slice("Bearer ".length);
  if (FLAW === "memory" ? !known.has(token) : !existsSync(DATA + "/" + token + ".json"))
    return response.writeHead(401).end("{}");
  const key = token + url + headers["idempotency-key"];
  const paid = await fetch(BANK + url, { method: "POST", headers: { "idempotency-key": key } }).catch(() => undefined);
  response.writeHead(paid?.ok ? 200 : 503).end("{}");
}).listen(PORT, "127.0.0.1");`;

/** The pause lets the second environment start during the recording. */
const SMOKE = `const post = (path, headers) => fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers });
const { token } = await (await post("/login")).json();
await new Promise((resolve) => setTimeout(resolve, 3000));
for (const path of ["/pay", "/tip", "/donate", "/lend"])
  await post(path, { authorization: "Bearer " + token, "idempotency-key": crypto.randomUUID() });`;

async function run(flaw: string) {
  const env = { FLAW: flaw, PORT: "${port}", BANK: "${dependency.bank}", DATA: "${scratch}" };
  const target = {
    name: "cloned",
    start: { command: "exec node server.mjs", env, ready: "GET /", sandbox: true, replicas: 1 },
    dependencies: { bank: { respond: { "POST /*": { body: {} } }, key: { header: "Idempotency-Key" } } },
    journeys: { smoke: { command: "node smoke.mjs", environments: 2, routes: { "POST /login": "allowed" } } },
  };
  const files = { "server.mjs": SERVICE, "smoke.mjs": SMOKE, "target.yaml": JSON.stringify(target) };
  const directory = await temporaryFiles(files);
  const flags = ["--quick", "--verbose", "--report-dir", "out", "--only", "retry-after-answer,each-write-refused"];
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", ...flags], { directory });
  const lines = (await readFile(join(directory, "out", "history.ndjson"), "utf8")).trim().split("\n");
  const trials: readonly RouteTrial[] = lines.flatMap((line) => JSON.parse(line).group?.trials ?? []);
  const shared = trials.length - new Set(trials.map(({ reference }) => reference)).size;
  return { code, output: stdout + stderr, shared, directory };
}

test("a second environment takes over the files and baselines of the first, and `check` agrees", async () => {
  const { code, output, shared, directory } = await run("none");
  expect(code, output).toBe(0);
  expect(output).not.toContain("records the test itself");
  expect(shared).toBeGreaterThan(0);
  expect((await idemproof(["check", "out/history.ndjson"], { directory })).code).toBe(0);
});

test.each([
  ["memory", "POST /pay differs on a clone"],
  ["address", "a row or a request names a port"],
])("a second environment records the test itself if the first one's %s is needed", async (flaw, reason) => {
  const { code, output, shared } = await run(flaw);
  expect([code, shared], output).toEqual([0, 0]);
  expect(output).toContain(`records the test itself, because ${reason}`);
});
