import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const POOL = `const pool = new (require(${JSON.stringify(join(PROJECT, "node_modules", "pg"))}).Pool)({ connectionString: process.env.SHOP_DB_URL });`;
const CREATES = 'pool.query("create table orders (id serial)")';
const serverAfter = (first: string): string => `${POOL}
${first}.then(() => require("node:http").createServer((_, response) => response.end()).listen(process.env.PORT, "127.0.0.1"));`;
const SHOP = {
  "package.json":
    '{ "scripts": { "start": "node app.js", "migrate": "node tables.js" }, "dependencies": { "pg": "8" } }',
  "node_modules/.keep": "",
  ".env.example": "SHOP_DB_URL=postgres://localhost/shop\nCURRENCY=eur",
  "tables.js": `${POOL} ${CREATES}.then(() => pool.end());`,
  "app.js": serverAfter('pool.query("select * from orders")'),
};
/** This text shows that the service started. The recorded test exits with 1, so `init` stops there. */
const STARTED = "the test of the journey";

async function init(files: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const directory = await temporaryFiles({ ...SHOP, ...files });
  const flags = ["--yes", "--ready", "GET /", "--record-command", "exit 1", "--start", "exec node app.js --own"];
  const ran = await idemproof(["init", ...flags, ...args], { directory });
  return { ...ran, start: parse(await readFile(join(directory, "target.yaml"), "utf8")).start };
}

test("--start keeps the migration and the variables that init finds, and other options replace them", async () => {
  const { start, stderr } = await init({}, "--env", "CURRENCY=usd", "--ready-timeout", "3m");
  expect(stderr).toContain(STARTED);
  expect(start).toMatchObject({
    command: "exec node app.js --own",
    migrate: "npm run migrate",
    env: { SHOP_DB_URL: "${postgres}", CURRENCY: "usd", PORT: "${port}" },
    readyMs: 180_000,
  });
});

test("a command that creates its tables starts without the migration, and the first error is shown", async () => {
  const { start, stderr } = await init({ "app.js": serverAfter(CREATES) });
  expect(stderr).toMatch(
    /the first error: replica 0 ended.*"orders" already exists\n.*without the migration\. After that, the test/,
  );
  expect(start.migrate).toBeUndefined();
  expect(start.env.SHOP_DB_URL).toBe("${postgres}");
});

test("a service whose error names a variable of init starts with the options alone", async () => {
  const app = `if (process.env.SHOP_DB_URL) throw new Error("SHOP_DB_URL is obsolete");\n${serverAfter('pool.query("select 1")').replace("SHOP_DB_URL", "DATABASE_URL")}`;
  const { code, start, stderr } = await init({ "app.js": app }, "--record-command", "curl -s $IDEMPROOF_URL");
  expect(start.env, stderr).not.toHaveProperty("SHOP_DB_URL");
  // The recorded test only reads, so there is no route to test.
  expect([code, stderr]).toEqual([2, expect.stringContaining("no route can be tested")]);
});

test.each([
  ["exec node dist/api/main.js", true],
  ["exec node tools/mock/server.js", false],
])("the plan for --start '%s' has the migration of the project: %s", async (command, isKept) => {
  const manifest = SHOP["package.json"].replace("node app.js", "node src/api/main.js");
  const directory = await temporaryFiles({ ...SHOP, "package.json": manifest });
  const { stderr } = await idemproof(["init", "--start", command], { directory });
  expect(stderr).toContain(`command: ${command}`);
  expect(stderr.includes("npm run migrate")).toBe(isKept);
});
