// @module-tag linux
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

vi.setConfig({ testTimeout: 120_000 });

const WITHOUT_SANDBOX = {
  NODE_OPTIONS: `--import=${join(import.meta.dirname, "../../dev/testing/without-sandbox.js")}`,
};
const ORDER = ["--operations", "--request", "POST /orders", "--body", '{"amount":5}', "--ready", "GET /"];

/**
 * This service prefers .env to its environment, prints a secret from it, and calls the developer's server per order.
 */
const SERVICE = `
const { appendFileSync, readFileSync } = require("node:fs");
const own = require("node:util").parseEnv(readFileSync(".env", "utf8"));
require("node:http").createServer(({ method, headers }, response) => {
  if (method === "GET") return response.end();
  appendFileSync("steps.log", "request\\n");
  const send = (status) => response.writeHead(status).end(JSON.stringify({ id: headers["idempotency-key"] }));
  require("node:net").connect(new URL(own.LEDGER_URL).port, "127.0.0.1")
    .on("connect", function () { this.destroy(); send(201); })
    .on("error", () => { console.log("cannot sign with", own.SIGNING_PHRASE, JSON.parse(own.ACCOUNT)); send(500); });
}).listen(process.env.PORT, "127.0.0.1");`;

async function shop(scripts: Readonly<Record<string, string>>) {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  // Keep the log outside the project, or it would be deleted with the project's temporary copy.
  const log = join(await temporaryFiles(), "steps.log");
  const directory = await temporaryFiles({
    "package.json": JSON.stringify({ scripts }).replace("steps.log", log),
    "server.js": SERVICE.replace("steps.log", log),
    ".env": `LEDGER_URL=http://127.0.0.1:${port}\nSIGNING_PHRASE=correct horse\nACCOUNT={"key":"seahorse-8842"}`,
  });
  const read = (name: string) => readFile(resolve(directory, name), "utf8").catch(() => "");
  return {
    port,
    directory,
    async init(args: readonly string[], env = {}) {
      const { code, stdout, stderr } = await idemproof(["init", "--yes", ...args], { directory, env });
      const text = await read("target.yaml");
      expect(stdout + stderr + text).not.toContain("horse");
      return { code, stderr, text, connections, steps: await read(log) };
    },
  };
}

test.each([
  ["the service", {}],
  ["the migration", { migrate: "true" }],
])("no seed and no request come before %s has used a database of the run", async (who, scripts) => {
  const { init } = await shop({ ...scripts, seed: "TOKEN=horse npm run fill", fill: "echo seed >> steps.log" });
  const { code, stderr, steps, text } = await init(ORDER);
  expect([code, steps]).toEqual([2, ""]);
  expect(stderr).toContain("fill: echo seed >> ");
  expect(stderr).toMatch(new RegExp(`${who} was not seen to use a database[\\s\\S]*--skip-database-check`));
  expect(parse(text).start.sandbox).toBe(true);
});

test("a block is the only cause that init names, and --allow completes the draft", async () => {
  const { init, port } = await shop({});
  const blocked = await init([...ORDER, "--skip-database-check"]);
  expect([blocked.code, blocked.connections]).toEqual([2, 0]);
  expect(blocked.stderr).toMatch(/got 500[\s\S]*blocked a connection.*\.env:1[\s\S]*lets \.env override[\s\S]*--allow/);
  expect(blocked.stderr).not.toContain("may lack");
  expect(blocked.text).toContain(`# the sandbox blocked a connection to 127.0.0.1:${port}`);

  const allowed = await init(["target.yaml", "--skip-database-check", "--allow", `127.0.0.1:${port}`]);
  expect(allowed.code, allowed.stderr).toBe(0);
  expect(parse(allowed.text).start.sandbox).toEqual({ allow: [`127.0.0.1:${port}`] });
});

test("nothing runs outside the sandbox while a server of the project's files is live", async () => {
  const { init, port } = await shop({ migrate: "echo migration >> steps.log" });
  const unprotected = await init(ORDER, WITHOUT_SANDBOX);
  expect(unprotected).toMatchObject({ code: 2, connections: 0, steps: "" });
  expect(unprotected.stderr).toContain(
    `no sandbox, so the project could write to the server at localhost:${port} (.env:1)`,
  );
  expect((await init([...ORDER, "--skip-address-check"], WITHOUT_SANDBOX)).steps).toBe("migration\n");
});
