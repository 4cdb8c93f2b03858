// @module-tag redis
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readHistory } from "../../history/read-history.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";

/** A visit is counted after its response. An order takes longer than that. */
const SERVER = `import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from ${JSON.stringify(import.meta.resolve("@redis/client"))};
const redis = await createClient({ url: process.env.REDIS_URL }).on("error", () => {}).connect();
createServer(async ({ method, url, headers }, response) => {
  if (url === "/visit") sleep(120).then(() => redis.set("visited", "yes"));
  if (method === "POST") await sleep(150).then(() => redis.set("order:" + headers["idempotency-key"], "placed"));
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/visit");
const headers = { "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers, body: "{}" });`;

test("a write after the response to a GET is not taken for the work of the next request", async () => {
  const start = { command: "exec node server.mjs", env: { PORT: "${port}", REDIS_URL: "${redis}" }, ready: "GET /" };
  const target = JSON.stringify({ name: "visits", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--route", "POST /orders", "--json"];
  const { stdout, stderr } = await idemproof(words, { directory });
  const { verdict, routes } = JSON.parse(stdout);
  expect(verdict, stderr + JSON.stringify(routes)).toBe("pass");
});

/** A booking sends two mails after its response. It also updates the row that `POST /names` updates. */
const MAILER = `import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query("create table if not exists users as select 1 as id, '' as name, false as booked");
const mail = () => sleep(150).then(() => fetch(process.env.MAIL + "/mails", { method: "POST", body: "{}" }));
createServer(async ({ url }, response) => {
  if (url !== "/") await pool.query("select * from users where id = 1");
  if (url === "/names") await pool.query("update users set name = 'Ann' where id = 1");
  if (url === "/bookings" && (await pool.query("update users set booked = true where id = 1 and not booked")).rowCount)
    mail().then(mail);
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test("a race waits for the work that the other route does after its response", async () => {
  const env = { PORT: "${port}", DB: "${postgres}", MAIL: "${dependency.mail}" };
  const directory = await temporaryFiles({
    "server.mjs": MAILER,
    "smoke.mjs": `for (const path of ["/names", "/bookings"]) await fetch(process.env.IDEMPROOF_URL + path, { method: "POST" });`,
    "target.yaml": JSON.stringify({
      name: "bookings",
      start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 },
      dependencies: { mail: { respond: { "POST /mails": {} } } },
      journeys: { smoke: { command: "node smoke.mjs" } },
    }),
  });
  const { stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", "same-fact"], { directory });
  const groups = routeGroupsIn((await readHistory(join(directory, "reports/latest/history.ndjson"))).scenarios);
  const trials = groups.find(({ name }) => name === "POST /names")?.trials ?? [];
  const mails = trials.flatMap(({ sent, end }) =>
    sent.includes("POST /bookings") ? end.changes.filter(({ kind }) => kind === "call").length : [],
  );
  expect(new Set(mails), stdout).toEqual(new Set([2]));
});

/** A deposit writes a notice 400 ms after its response. By then, the test has sent its next request. */
const NOTIFIER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
for (const table of ["deposits (key text primary key)", "notices (id serial)", "names (name text primary key)"])
  await pool.query("create table if not exists " + table);
createServer(async ({ url, headers }, response) => {
  if (url === "/names") await pool.query("insert into names values ('Ann') on conflict do nothing");
  if (url === "/names") await new Promise((done) => setTimeout(done, Number(process.env.NAME_MS)));
  if (url === "/deposits") {
    const { rowCount } = await pool.query("insert into deposits values ($1) on conflict do nothing", [headers["idempotency-key"]]);
    if (rowCount || process.env.BUG === "yes") setTimeout(() => pool.query("insert into notices default values"), 400);
  }
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test.each([
  ["fail", "yes", 0],
  ["pass", "no", 0],
  ["fail", "yes", 600],
  ["pass", "no", 600],
])(
  "a write after the pause of the recorder gives %s with BUG=%s, if the next request takes %i ms",
  async (expected, BUG, NAME_MS) => {
    const env = { PORT: "${port}", DB: "${postgres}", BUG, NAME_MS };
    const directory = await temporaryFiles({
      "server.mjs": NOTIFIER,
      "smoke.mjs": `const headers = { "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/deposits", { method: "POST", headers });
await fetch(process.env.IDEMPROOF_URL + "/names", { method: "POST" });`,
      "target.yaml": JSON.stringify({
        name: "deposits",
        start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 },
        journeys: { smoke: { command: "node smoke.mjs" } },
      }),
    });
    const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--json"];
    const { stdout, stderr } = await idemproof(words, { directory });
    const { verdict, routes } = JSON.parse(stdout);
    expect(verdict, stderr + JSON.stringify(routes)).toBe(expected);
    expect(stdout).not.toContain("a timer writes them");
  },
);

/** A sign-up adds a row to an outbox. Soon after the response, the service sends its mail, and deletes the row. */
const OUTBOX = `import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
for (const table of ["users (name text primary key)", "outbox (id serial)"])
  await pool.query("create table if not exists " + table);
createServer(async ({ url }, response) => {
  if (url === "/users" && (await pool.query("insert into users values ('Ann') on conflict do nothing")).rowCount) {
    await pool.query("insert into outbox default values");
    sleep(120).then(() => fetch(process.env.MAIL + "/mails", { method: "POST" })).then(() => pool.query("delete from outbox"));
  }
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test("a test is recorded once if a job deletes the row that its request added", async () => {
  const env = { PORT: "${port}", DB: "${postgres}", MAIL: "${dependency.mail}" };
  const directory = await temporaryFiles({
    "server.mjs": OUTBOX,
    "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/users", { method: "POST" });`,
    "target.yaml": JSON.stringify({
      name: "outbox",
      start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 },
      dependencies: { mail: { respond: { "POST /mails": {} } } },
      journeys: { smoke: { command: "node smoke.mjs" } },
    }),
  });
  const words = ["run", "target.yaml", "--quick", "--only", "retry-after-answer", "--verbose"];
  const { stderr } = await idemproof(words, { directory });
  expect(stderr.match(/^recording smoke$/gm), stderr).toHaveLength(1);
});
