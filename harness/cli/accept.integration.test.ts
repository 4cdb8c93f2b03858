import { readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

/** A tip runs again at each repeat. `BUGS` removes the guard of a route. */
const SERVER = `
const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB });
pool.on("error", () => {});
const has = (bug) => process.env.BUGS.includes(bug);
const step = (from, to, amount) => \`with moved as (update orders set status = '\${to}' where id = $1 and status in (\${from}) returning id)
  update tills set balance = balance + \${amount} where exists (select from moved) returning id\`;
const ROUTES = {
  orders: "insert into orders (code) values ('a') on conflict do nothing returning id",
  tips: "update tills set balance = balance + 7 returning id",
  pay: step(has("pay") ? "'new', 'paid'" : "'new'", "paid", 100),
  ship: "update orders set status = 'shipped' where id = $1 and status = 'paid' returning id",
  cancel: step(has("cancel") ? "'paid', 'shipped'" : "'paid'", "cancelled", -100),
};
pool.query(\`select pg_advisory_xact_lock(1); create table if not exists tills (id int primary key, balance int);
  create table if not exists orders (id serial primary key, code text, status text default 'new');
  insert into tills values (1, 500) on conflict do nothing\`).then(() =>
  require("node:http").createServer(async (request, response) => {
    const [, first, id, action = first] = request.url.split("/");
    const { rows: [row] = [] } = await pool.query(ROUTES[action] ?? "select 1", id ? [id] : []).catch(() => ({}));
    response.writeHead(row ? 200 : 409, { "content-type": "application/json" }).end(JSON.stringify(row ?? {}));
  }).listen(process.env.PORT, "127.0.0.1"));`;

const SMOKE = `const post = async (path) => (await fetch(process.env.IDEMPROOF_URL + path, { method: "POST" })).json();
for (const last of ["ship", "cancel"]) {
  const { id } = await post("/orders");
  for (const action of ["pay", last]) await post(\`/orders/\${id}/\${action}\`);
}
await post("/tips");`;

const TARGET = `name: till # stays
start:
  command: exec node server.cjs
  env: { PORT: "\${port}", DB: "\${postgres}", BUGS: "\${env:BUGS}" }
  ready: GET /health
journeys:
  smoke: { command: node smoke.mjs, routes: { POST /orders: allowed } }
`;

test("`accept` answers only the findings that it names, and the next run agrees", { timeout: 300_000 }, async () => {
  const directory = await temporaryFiles({ "server.cjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": TARGET });
  const text = (name: string) => readFile(join(directory, name), "utf8");
  const accept = (...args: string[]) => idemproof(["accept", ...args], { directory });
  const run = (BUGS: string, ...more: string[]) =>
    idemproof(["run", "target.yaml", "--quick", "--no-minimise", "--only", "retry-after-answer,same-fact", ...more], {
      directory,
      env: { BUGS },
    });
  const numberOf = async (words: string) =>
    new RegExp(`^(\\d+)\\. .*${words}`, "m").exec((await accept()).stdout)?.[1] ?? "none";

  expect((await accept("1")).stderr).toContain("Run your target first");
  const first = await run("none", "--update-routes");
  expect(first.code, first.stdout + first.stderr).toBe(3);
  expect(await accept("1")).toMatchObject({ code: 2, stderr: expect.stringMatching(/once .*\n +allowed /) });
  expect(await accept("1", "2", "allowed")).toMatchObject({ code: 2, stdout: "" });
  expect(await text("target.yaml")).toBe(TARGET);
  const line = "journeys.smoke.routes.POST /tips: allowed # each tip is new";
  expect((await accept("1", "allowed", "--reason", "each tip is new")).stdout).toContain(`+ ${line}`);
  expect(await text("target.yaml")).toBe(`${TARGET}${line}\n`);

  await writeFile(join(directory, "smoke.routes.yaml"), `# mine\n${await text("smoke.routes.yaml")}`);
  expect((await run("pay,cancel")).code).toBe(1);
  const [pay, cancel] = [await numberOf("/pay"), await numberOf("/cancel")];
  expect((await accept(cancel, "intended", "--reason", "returns")).stdout).toMatch(
    /^\+ +after pay, ship: \{ books: \[cancel\].* # returns$/m,
  );
  expect(await text("smoke.routes.yaml")).toMatch(/^# mine\n.*pay: refused$/ms);
  const next = await run("pay,cancel");
  expect([next.code, await numberOf("/pay"), await numberOf("/cancel")]).toEqual([1, "1", "none"]);

  expect(pay).not.toBe("none");
  await accept("1", "--reason", 'ticket "12"');
  expect(JSON.parse(await text("known.json")).failures[0].note).toBe('ticket "12"');
  const last = await idemproof(["check", "reports/latest"], { directory });
  expect(last.code, last.stdout).toBe(0);
});
