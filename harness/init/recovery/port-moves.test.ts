import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { freePort } from "../../service/network/port.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { projectAt } from "../project/project.ts";
import { askedHeaders, askedVariables } from "./asked-for.ts";
import { portMoves, provenMove } from "./port-moves.ts";

test.each<[string, string, object]>([
  ["exec ./shop", 'addr := getenv("SHOP_BIND", ":8123")', { env: { SHOP_BIND: "127.0.0.1:${port}" } }],
  ["exec ./shop", 'flag.Int("web", 8123, "")', { command: "exec ./shop -web ${port}" }],
  ["npm start", 'option("--listen", 8123)', { command: "npm start -- --listen ${port}" }],
  ["exec ./shop -l :8123 -n 81234", "", { command: "exec ./shop -l :${port} -n 81234" }],
  ["exec node main.js", "listen(8123)", { files: { "port.cjs": expect.stringContaining("!= 8123") } }],
  ["exec python3 app.py", "run(port=8123)", { files: { "sitecustomize.py": expect.stringContaining("fixed=8123") } }],
  ["exec python3 main.py", "run(port=8123)", { env: { PYTHONPATH: "${files}", PORT: "${port}" } }],
])("for %j with the code %j, the first move is the one that the code suggests", async (command, code, start) => {
  const files = new ProjectFiles(await temporaryFiles({ "main.go": code }));
  expect(portMoves({ command }, "8123", files)[0]?.start).toMatchObject(start);
});

test.each(["8123", '"8123", "localhost"', "{ port: 8123 }"])("the file for Node.js moves listen(%s)", async (at) => {
  const [move] = portMoves({ command: "node main.js" }, "8123", new ProjectFiles(await temporaryFiles()));
  const script = `${mapIn(move?.start, ["files"])["port.cjs"]}
    net.createServer().listen(${at}, function () { console.log(JSON.stringify(this.address())); this.close(); })`;
  const port = await freePort();
  const shown = execFileSync(process.execPath, ["-e", script], { env: { PORT: String(port) }, encoding: "utf8" });
  expect(JSON.parse(shown)).toMatchObject({ address: "127.0.0.1", port });
});

test("of the usual variables, only the one whose port the service took stays", async () => {
  const start = { command: "exec ./shop" };
  const [usual] = portMoves(start, "8123", new ProjectFiles(await temporaryFiles()));
  expect(usual?.start).toMatchObject({ env: { HTTP_ADDR: "127.0.0.1:${port.try_http_addr}" } });
  expect(provenMove(start, "${port.try_http_addr}")?.start).toEqual({
    ...start,
    env: { HTTP_ADDR: "127.0.0.1:${port}" },
  });
});

test.each<[string, object]>([
  ["KeyError: 'LEDGER_DATABASE_URL'", { LEDGER_DATABASE_URL: "${postgres}" }],
  ["1 validation error for Settings\nbank_url\n  Field required", { BANK_URL: "${dependency.bank}" }],
  ["ERROR: Dialect needs to be explicitly supplied", { DB_DIALECT: "postgres" }],
  ["Error: SET_ALREADY is required\n  code: 'ERR_MISSING_ARGS'", {}],
  ["using LOG_LEVEL info", {}],
])("the log %j asks for %j", async (log, env) => {
  const directory = await temporaryFiles({
    "package.json": JSON.stringify({ dependencies: { express: "1", pg: "1" } }),
    "server.js": "process.env.DB_DIALECT",
  });
  const variables = askedVariables(log, ["SET_ALREADY"], projectAt(directory));
  expect(Object.fromEntries(variables.map(({ name, value }) => [name, value]))).toEqual(env);
});

test.each([
  ["X-Tenant-Id is required", "x-tenant-id"],
  ["missing header 'Merchant-Id'", "merchant-id"],
  ["X-Idempotency-Key is required", undefined],
  ["amount must be a non-negative number", undefined],
])("the refusal %j asks for the header %s", (refusal, name) => {
  expect(askedHeaders(refusal)[0]?.[0]).toBe(name);
});
