// @module-tag git
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

const SERVER = `const app = require(${JSON.stringify(createRequire(import.meta.url).resolve("fastify"))})();
const pay = (path) => fetch(process.env.BANK + path, { method: "POST", headers: { "idempotency-key": path } });
app.get("/", async () => "");
app.register(async (api) => {
  api.post("/fees", async () => ({ isPaid: (await pay("/fees")).ok }));
  api.post("/tips", async () => ({ isPaid: (await pay("/tips")).ok }));
  api.delete("/accounts/:id", async () => ({}));
  // NEW api.post("/refunds/:id", async () => ({}));
}, { prefix: "/api" });
app.listen({ port: Number(process.env.PORT), host: "127.0.0.1" });`;

const PROJECT = {
  "server.cjs": SERVER,
  ".gitignore": "reports",
  "fees.routes.yaml": "POST /api/fees: changes nothing\nlogs: []\n",
  "target.yaml": `name: bank
start: { command: exec node server.cjs, env: { PORT: "\${port}", BANK: "\${dependency.bank}" }, ready: GET /, replicas: 1 }
dependencies: { bank: { key: { header: Idempotency-Key }, respond: { "POST /*": { body: {} } } } }
journeys:
  fees: { command: curl -sf -X POST $IDEMPROOF_URL/api/fees }
  tips: { command: curl -sf -X POST $IDEMPROOF_URL/api/tips }\n`,
};
const RUN = ["run", "target.yaml", "--quick", "--no-minimise", "--only", "retry-after-answer"];
const QUESTION = "POST /api/refunds/:id is new, and no test sends it (server.cjs:8)";

test("a new route is a question in each report, until the owner answers it", { timeout: 300_000 }, async () => {
  const directory = await temporaryFiles(PROJECT);
  const read = (file: string) => readFileSync(join(directory, file), "utf8");
  const run = async (code: number, ...words: string[]) => {
    const { stdout, stderr, ...result } = await idemproof(words, { directory, env: { GITHUB_ACTIONS: "true" } });
    expect(result.code, stdout + stderr).toBe(code);
    return stdout + stderr;
  };
  expect(await run(0, ...RUN)).toMatch(/fees.routes.yaml does not list the routes.*--update-routes/);
  await run(0, ...RUN, "--update-routes");
  expect(read("fees.routes.yaml")).toMatch(
    /unreached:\n {2}from: router\n {2}DELETE \/api\/accounts\/:id: untested\n$/,
  );
  const git = "git init -qb main && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm first";
  execFileSync("sh", ["-c", git], { cwd: directory });

  writeFileSync(join(directory, "server.cjs"), SERVER.replace("// NEW", "").replace("accounts/:id", "accounts/:name"));
  const output = await run(3, ...RUN, "--since", "main", "--update-routes");
  expect(output).toContain(`question: ${QUESTION}`);
  expect(output).toContain("::warning file=server.cjs,line=8,");
  expect(read("fees.routes.yaml")).not.toContain("refunds");
  for (const file of ["report.md", "report.html", "junit.xml"])
    expect(read(`reports/latest/${file}`)).toContain(QUESTION);
  const { questions, routeList } = JSON.parse(read("reports/latest/summary.json"));
  expect(routeList).toMatchObject({ from: "router", count: 4, unreached: [{ isNew: false }, { isNew: true }] });
  expect(await run(3, "check", "reports/latest")).toContain(QUESTION);

  appendFileSync(join(directory, "target.yaml"), questions[0].answers[0].line);
  expect(await run(0, ...RUN, "--since", "main")).not.toContain("did not send");
});
