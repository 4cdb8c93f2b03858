import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

/**
 * A service that keeps sessions and finished keys in memory. With `FLAW`, its key for the bank changes at a restart.
 */
const SERVICE = `import { createServer } from "node:http";
const { FLAW, BANK, PORT } = process.env;
const [sessions, done, prefix] = [new Set(), new Set(), FLAW ? crypto.randomUUID() : ""];
createServer(async ({ url, headers }, response) => {
  if (url === "/") return response.end();
  if (url === "/login") {
    const cookie = "sid=s+" + crypto.randomUUID();
    sessions.add(cookie);
    return response.setHeader("set-cookie", cookie).end("{}");
  }
  if (!sessions.has(headers.cookie)) return response.writeHead(401).end("{}");
  const key = prefix + headers["idempotency-key"];
  if (done.has(key) && !FLAW) return response.end("{}");
  const paid = await fetch(BANK + "/charges", { method: "POST", headers: { "idempotency-key": key } }).catch(() => undefined);
  if (paid?.ok) done.add(key);
  response.writeHead(paid?.ok ? 200 : 503).end("{}");
}).listen(PORT, "127.0.0.1");`;

const SMOKE = `const post = (path, headers, body) => fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body });
const { headers } = await post("/login", {}, "user=ada");
await post("/pay", { cookie: headers.get("set-cookie"), "idempotency-key": crypto.randomUUID() });`;

async function run(flaw: string) {
  const env = { FLAW: flaw, PORT: "${port}", BANK: "${dependency.bank}" };
  const target = {
    name: "sessions",
    start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 },
    dependencies: { bank: { respond: { "POST /*": { body: {} } }, key: { header: "Idempotency-Key" } } },
    journeys: { smoke: { command: "node smoke.mjs", environments: 1 } },
  };
  const directory = await temporaryFiles({
    "server.mjs": SERVICE,
    "smoke.mjs": SMOKE,
    "target.yaml": JSON.stringify(target),
  });
  const flags = ["--quick", "--no-minimise", "--only", "holder-killed"];
  return { ...(await idemproof(["run", "target.yaml", ...flags], { directory })), directory };
}

test("a correct route that needs a restart and a sign-in for each play passes", async () => {
  const { code, stdout, stderr } = await run("");
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).not.toContain("no longer accepts");
});

test("the retry after a crash signs in again, and shows a second charge", async () => {
  const { code, stdout, stderr, directory } = await run("key");
  expect(code, stdout + stderr).toBe(1);
  expect(stdout).not.toContain("← 401");
  expect((await idemproof(["again"], { directory })).code).toBe(1);
});
