// @module-tag toxiproxy
import { readFile, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { idemproof } from "../../../dev/testing/command.ts";
import { studioTarget } from "../../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

const CLIENT = `const post = (path, body = {}) => fetch(process.env.IDEMPROOF_URL + path,
  { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } }).then((one) => one.json());
const { n } = await post("/owners/" + (await post("/owners")).id + "/open");`;

test.for([
  ["takes its id from a response", "const b = n;", undefined],
  ["silently expects the id 1", "const b = 1;", "request 3 may expect a fixed id in tickets"],
  ["asserts the id 1", "const b = n; if (n !== 1) process.exit(1);", "it failed with other ids"],
])(
  "the steps belong to the ticket, and not to its owner or its part, if the test %s",
  { timeout: 200_000 },
  async ([, line, reason]) => {
    const workshop = studioTarget("", {}, "workshop");
    const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
    const directory = await temporaryFiles({
      "target.yaml": JSON.stringify({ ...workshop, start: { ...workshop.start, replicas: 1 }, journeys }),
      "smoke.mjs": `${CLIENT} ${line} await post("/parts/fit", { a: 1, b }); await post("/close", { b });`,
    });
    const run = "run target.yaml --quick --verbose --update-routes --only same-fact --except race";
    const { stdout, stderr } = await idemproof(run.split(" "), { directory });
    expect(/gives by default, because ([^.]*)/.exec(stderr)?.[1], stdout + stderr).toBe(reason);
    expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toMatch(
      /tickets:\n +at first: \{ runs: \[fit\], refused: \[close\] \}\n +after fit: \{ runs: \[close\]/,
    );
  },
);

const TICKETS = `import { createServer } from "node:http";
import pg from "pg";
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
const sql = \`with ticket as (insert into tickets (key) values ($1) on conflict do nothing returning id),
  seat as (insert into seats (ticket) select id from ticket) insert into refunds (ticket) select id from ticket\`;
createServer(async ({ method, headers }, response) => {
  const key = process.env.KEYS === "used" ? headers["idempotency-key"] : null;
  const isDone = method === "GET" || (await db.query(sql, [key]).catch(() => false));
  response.writeHead(isDone ? 200 : 503).end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

async function ticketsProject(KEYS: string, digits: number): Promise<string> {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", KEYS };
  const migrate = "idemproof_sql '${postgres}' schema.sql";
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({
      name: "tickets",
      start: { migrate, command: "exec node server.mjs", env, ready: "GET /health", replicas: 1 },
      journeys: { smoke: { command: "node smoke.mjs", environments: 1 } },
    }),
    "schema.sql": `create table tickets (id serial primary key, key text unique,
        number text unique generated always as (lpad(id::text, ${digits}, '0')) stored);
      create table seats (id int generated always as identity (maxvalue 500 cycle) primary key, ticket int);
      create table refunds (id int generated always as identity (increment -1) primary key, ticket int);
      insert into seats default values; insert into refunds (ticket) select null from generate_series(1, 20);`,
    "server.mjs": TICKETS,
    "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/tickets",
      { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
  });
  await symlink(join(import.meta.dirname, "../../../../../node_modules"), join(directory, "node_modules"));
  return directory;
}

test.for([
  ["ignores its key fails, although spread ids give two rows one number", "ignored", 4, 1],
  ["uses its key passes, and its short and falling sequences never collide", "used", 8, 0],
] as const)("a route that %s", { timeout: 200_000 }, async ([, KEYS, digits, expected]) => {
  const directory = await ticketsProject(KEYS, digits);
  const run = "run target.yaml --quick --verbose --no-minimise --only retry-after-answer";
  const { code, stdout, stderr } = await idemproof(run.split(" "), { directory });
  expect([code, stderr.includes("collide in the unique column tickets.number")], stdout + stderr).toEqual([
    expected,
    digits === 4,
  ]);
});

test.for(["init", "init --run --bail"])("%s saves that a test needs fixed ids", { timeout: 200_000 }, async (words) => {
  const directory = await ticketsProject("ignored", 4);
  const { stdout, stderr } = await idemproof(`${words} target.yaml --yes`.split(" "), { directory });
  const { journeys } = parse(await readFile(join(directory, "target.yaml"), "utf8"));
  expect(journeys.smoke.fixedIds, stdout + stderr).toBe(true);
});
