import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const SERVER = `const pool = new (require("pg").Pool)({ connectionString: process.env.URL }).on("error", () => {});
const pay = () => pool.query("insert into payments values (5)");
const serve = async ({ method }, response) => response.end(String(method === "POST" && (await pay())));
pool.query("create table if not exists payments (amount int)").then(() => require("http").createServer(serve).listen(process.env.PORT, "127.0.0.1"));
//# sourceMappingURL=server.map`;

async function run(command: string) {
  const env = { PORT: "${port}", URL: "${postgres}", NODE_PATH: join(import.meta.dirname, "../../../node_modules") };
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({
      name: "pay",
      start: { command, env, ready: "GET /", replicas: 1, sandbox: true },
      journeys: { smoke: { command: "node smoke.cjs", routes: { "POST /pay": "once" } } },
    }),
    "smoke.cjs": 'fetch(process.env.IDEMPROOF_URL + "/pay", { method: "POST" });',
    "server.cjs": SERVER,
    "server.ts": `// One more line.\n${SERVER}`,
    "server.map": JSON.stringify({ version: 3, sources: ["server.ts"], names: [], mappings: "AACA;AACA;AACA;AACA" }),
  });
  return { directory, ...(await idemproof(["run", ".", "--quick"], { directory, env: { GITHUB_ACTIONS: "true" } })) };
}

test("a failure names the line in the user's source, also in its annotation and from its history", async () => {
  const { directory, stdout, stderr } = await run("node server.cjs");
  const line = /code +server\.ts:3, called from server\.ts:4/;
  expect(stdout).toMatch(line);
  expect(stderr).toContain("::error file=server.ts,line=3,title=");
  expect((await idemproof(["check", "reports/latest"], { directory })).stdout).toMatch(line);
}, 90_000);

test("a service that does not start with the hook fails as it does without lines", async () => {
  const { code, stdout } = await run('test -z "$IDEMPROOF_LINES" && node server.cjs');
  expect(code).toBe(1);
  expect(stdout).toContain("insert into payments");
  expect(stdout).not.toContain("server.ts");
}, 90_000);
