import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { expect, test } from "vitest";
import { StartedService } from "../../../api/run/started-service.ts";
import { Failure } from "../../../core/fail.ts";
import { idemproof } from "../../../dev/testing/command.ts";
import { serving } from "../../../dev/testing/stage.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { readHistory } from "../../../history/read-history.ts";
import { routeGroupsIn } from "../../../model/run/route-group.ts";
import { until } from "../../../service/until.ts";
import { parseTarget } from "../../../target-file/target-file.ts";
import type { RestorableTarget } from "./restorable-target.ts";

/** Each path writes a row some time after its response. */
const LATE_WRITES = {
  timer: "void setTimeout(write, 300).unref()",
  refreshed: "void spent.refresh()",
  promise: "void sleep(300, 0, { ref: false }).then(write)",
  scheduler: "void scheduler.wait(300).then(write)",
  signal: "(globalThis.kept = AbortSignal.timeout(300)).onabort = write",
  socket: "void (await pool.connect()).connection.stream.setTimeout(300, write)",
  event: `void (await pool.connect()).connection.stream.setTimeout(300).once("timeout", write)`,
  retry: `void request(process.env.SLOW + "busy", { dispatcher: new RetryAgent(new Agent()) }).then(write)`,
  body: `void fetch(process.env.SLOW + "stall", { signal: AbortSignal.timeout(700) }).then((reply) => reply.text()).catch(write)`,
  stream: `void get(process.env.SLOW + "stall", (reply) => reply.on("error", write).resume()).setTimeout(700, function () { this.destroy(); })`,
  shared: `{ const signal = (globalThis.kept = AbortSignal.timeout(700)); await fetch(process.env.SLOW + "quick", { signal }); signal.onabort = write; }`,
  task: "{ const end = Date.now() + 500; const turn = () => (Date.now() < end ? setImmediate(turn) : write()); turn(); }",
  threads: `{ const next = (left) => pbkdf2("a", "b", 300, 32, "sha512", () => (left ? next(left - 1) : write())); next(1000); }`,
  thread: `pbkdf2("a", "b", 1e6, 32, "sha512", write)`,
  worker: `new Worker("setTimeout(() => {}, 1000)", { eval: true }).on("exit", write).unref()`,
  reply: "void get(process.env.SLOW, (reply) => write(reply.resume()))",
  list: "dueAt = Date.now() + 1500",
  countdown: "turns = 5",
  stored: `pool.query("insert into jobs values (now() + interval '1.5 s')")`,
  trigger: `pool.query("insert into orders default values")`,
  procedure: `pool.query("select enqueue()")`,
  child: `void execFile("sleep", ["1"], write)`,
  orphan: "void execSync(`(sleep 1; curl -s 127.0.0.1:${process.env.PORT}/timer) >/dev/null 2>&1 &`)",
};
/** Each of these leaves the clock off, and so needs a service of its own. */
const LAST_WRITES = {
  unrefScheduler: "void scheduler.wait(300, { ref: false }).then(write)",
  interval: "void (async () => { for await (const _ of every(300, 0, { ref: false })) return write(); })()",
  atomics: "void Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500).value.then(write)",
  notification: `(await pool.connect()).on("notification", write).query("listen mails")`,
  callback:
    "(await fetch(process.env.PROVIDER, { headers: { back: `http://127.0.0.1:${process.env.PORT}/timer` } })).text()",
};

const TABLES = `create table mails (id serial); create table jobs (due_at timestamptz); create table orders (id serial);
create view due as select * from jobs where due_at < now();
create function claim() returns setof jobs language sql as 'delete from jobs where due_at < now() returning *';
create function enqueue() returns void language sql as $$ insert into jobs values (now() + interval '1.5 s') $$;
create function on_order() returns trigger language plpgsql as $$ begin insert into jobs values (now() + interval '1.5 s'); return new; end $$;
create trigger on_order after insert on orders for each row execute function on_order()`;

const SERVER = `import { execFile, execSync } from "node:child_process";
import { pbkdf2 } from "node:crypto";
import { createServer, get } from "node:http";
import { scheduler, setInterval as every, setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
import { Agent, request, RetryAgent } from ${JSON.stringify(import.meta.resolve("undici"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query(${JSON.stringify(TABLES)});
if (process.env.REDIS) {
  const { createClient } = await import(${JSON.stringify(import.meta.resolve("@redis/client"))});
  const redis = await createClient({ url: process.env.REDIS }).on("error", () => {}).connect();
  await redis.subscribe("mails", () => write());
}
const write = () => pool.query("insert into mails default values");
let [dueAt, turns, isUp] = [0, 0, false];
const spent = setTimeout(() => (isUp ? write() : (isUp = true)), 300).unref();
setInterval(async () => {
  const { rowCount } = await pool.query(process.env.POLL ?? "delete from jobs where due_at < now()");
  if (dueAt > 0 && dueAt < new Date()) [dueAt, turns] = [0, 1];
  if (rowCount > 0 || --turns === 0) write();
}, 200);
const paths = { ${Object.entries({ ...LATE_WRITES, ...LAST_WRITES }).map(([path, code]) => `"/${path}": async () => ${code}`)} };
createServer(async ({ url }, response) => response.end(void (await paths[url]?.()))).listen(process.env.PORT, "127.0.0.1");`;

/** A provider that Idemproof does not run. It answers at once, and calls back later. */
const PROVIDER = `const server = http.createServer(({ headers }, response) => {
  setTimeout(() => fetch(headers.back).catch(() => {}), 1000);
  response.end();
}).listen(0, "127.0.0.1", () => console.log("http://127.0.0.1:" + server.address().port));`;

const SILENCE_MS = 5_000;

async function withIdleService(
  command: string,
  given: object,
  work: (target: RestorableTarget) => Promise<void>,
  more = {},
) {
  const scripts = { start: "node server.mjs" };
  const directory = await temporaryFiles({ "server.mjs": SERVER, "package.json": JSON.stringify({ scripts }) });
  const env = { PORT: "${port}", DB: "${postgres}", npm_config_update_notifier: "false", ...given };
  // Some services call a server of the test.
  const start = { command, env, ready: "GET /", replicas: 1, sandbox: false };
  const file = { name: "late", start, journeys: { smoke: { command } } };
  await using started = await StartedService.open(
    parseTarget({ ...file, ...more }, directory, (complaints) => new Failure("usage", JSON.stringify(complaints))),
    { directory: join(directory, "out"), signal: new AbortController().signal, progress: { step() {}, scenario() {} } },
  );
  await started.observe(async (_, target) => {
    await work(target);
    return { exchanges: [], end: await target.state.checkpoint(), hasUpgrades: false };
  });
}

async function expectRealWait({ gate, waits }: RestorableTarget): Promise<void> {
  await waits.pass(3_000);
  expect(gate.proof.ms).toBe(0);
}

/** Expects that the wait before each request ends early, and that the wait after it lasts until the write. */
function expectAwaited(command: string, env: object, paths: readonly string[]): Promise<void> {
  return withIdleService(command, env, async ({ gate, waits, service: { running } }) => {
    const results: Record<string, string> = {};
    for (const path of paths) {
      gate.reset();
      await waits.settle(SILENCE_MS);
      const isProven = gate.proof.ms >= SILENCE_MS;
      await gate.asking(() => fetch(new URL(path, running.urls[0])));
      const notified = path === "notification" && sleep(1_000).then(() => notify(Object.values(running.databases)[0]));
      const hasWritten = () => gate.observed.some(({ commits }) => commits?.includes("mails"));
      await until(() => hasWritten() || waits.isSettled(SILENCE_MS), 30_000);
      results[path] = !hasWritten() ? "missed" : isProven ? "awaited" : "the clock was off";
      await Promise.all([notified, until(hasWritten, SILENCE_MS)]);
    }
    expect(results).toEqual(Object.fromEntries(paths.map((path) => [path, "awaited"])));
  });
}

test("a wait ends early below `npm start`, but never before a late write", async () => {
  let busyCalls = 0;
  await using slow = createServer(({ url }, response) => {
    if (url === "/busy") response.writeHead(busyCalls++ === 0 ? 503 : 200).end();
    else if (url === "/stall") response.write("a part");
    else setTimeout(() => response.setHeader("connection", "close").end(), url === "/quick" ? 0 : 1_000);
  }).listen(0, "127.0.0.1");
  await once(slow, "listening");
  const SLOW = `http://127.0.0.1:${(slow.address() as AddressInfo).port}/`;
  await expectAwaited("npm start", { SLOW }, Object.keys(LATE_WRITES));
}, 180_000);

test.each(["delete from due", "select * from claim()"])("a row may become due for the poll `%s`", (POLL) =>
  expectAwaited("exec node server.mjs", { POLL }, ["stored"]),
);

test.each(Object.keys(LAST_WRITES))("the waits stay real after the path /%s", async (path) => {
  using provider = spawn(process.execPath, ["-e", PROVIDER]);
  const [url] = await once(provider.stdout, "data");
  await expectAwaited("exec node server.mjs", { PROVIDER: String(url).trim() }, [path]);
});

test("a mock of the user keeps the waits real, because it may call back", async () => {
  await using mock = await serving((_, respond) => respond({}));
  const dependencies = { bank: { forward: mock.url.origin } };
  await withIdleService("exec node server.mjs", { BANK: "${dependency.bank}" }, expectRealWait, { dependencies });
});

test("a subscription to Redis keeps the waits real", { tags: "redis" }, () =>
  withIdleService("exec node server.mjs", { REDIS: "${redis}" }, expectRealWait),
);

test("a process without the hook keeps the waits real", async () => {
  await withIdleService("sleep 999 & node server.mjs", {}, expectRealWait);
});

test("a child without the hook keeps the waits real, even if its parent starts it before the first answer", async () => {
  const parent = `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000); child_process.spawn("sleep", ["999"])`;
  await withIdleService(`node -e '${parent}' & node server.mjs`, {}, expectRealWait);
});

/** The job is due 200 ms after its request, and the poll comes after 500 ms. An early poll would find nothing. */
const DELAYED = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query("create table if not exists payments (key text primary key, status text, due_at timestamptz)");
const poll = setInterval(() => pool.query("update payments set status = 'paid' where status = 'open' and due_at < now()").catch(() => {}), 500);
createServer(async ({ method, headers }, response) => {
  const add = "insert into payments values ($1, 'open', now() + interval '200 ms') on conflict do nothing";
  if (method === "POST") await pool.query(add, [headers["idempotency-key"]]).then(() => poll.refresh(), () => (response.statusCode = 503));
  response.end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test("a baseline has the job that becomes due shortly before its poll", async () => {
  const env = { PORT: "${port}", DB: "${postgres}" };
  const start = { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 };
  const directory = await temporaryFiles({
    "server.mjs": DELAYED,
    "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/pay", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
    "target.yaml": JSON.stringify({ name: "delayed", start, journeys: { smoke: { command: "node smoke.mjs" } } }),
  });
  const { stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", "retry-after-answer"], { directory });
  const [route] = routeGroupsIn((await readHistory(join(directory, "reports/latest/history.ndjson"))).scenarios);
  const twice = route?.trials.find(({ kind, sent }) => kind === "clean" && sent.length === 2);
  expect(JSON.stringify(twice?.end.changes), stdout).toContain("paid");
});

async function notify(connectionString: string | undefined): Promise<void> {
  const pool = new pg.Pool({ connectionString });
  await pool.query("notify mails").finally(() => pool.end());
}
