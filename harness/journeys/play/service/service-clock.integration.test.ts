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

/** Each path writes a row some time after its response. The last two leave the clock off. */
const LATE_WRITES = {
  timer: "void setTimeout(write, 300).unref()",
  refreshed: "void spent.refresh()",
  promise: "void sleep(300, 0, { ref: false }).then(write)",
  scheduler: "void scheduler.wait(300).then(write)",
  signal: "(globalThis.kept = AbortSignal.timeout(300)).onabort = write",
  thread: `pbkdf2("a", "b", 1e6, 32, "sha512", write)`,
  worker: `new Worker("setTimeout(() => {}, 1000)", { eval: true }).on("exit", write).unref()`,
  reply: "void get(process.env.SLOW, (reply) => write(reply.resume()))",
  list: "dueAt = Date.now() + 1500",
  countdown: "turns = 5",
  stored: `pool.query("insert into jobs values (now() + interval '1.5 s')")`,
  child: `void execFile("sleep", ["1"], write)`,
  notification: `(await pool.connect()).on("notification", write).query("listen mails")`,
};

const SERVER = `import { execFile } from "node:child_process";
import { pbkdf2 } from "node:crypto";
import { createServer, get } from "node:http";
import { scheduler, setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query("create table mails (id serial); create table jobs (due_at timestamptz)");
const write = () => pool.query("insert into mails default values");
let [dueAt, turns, isUp] = [0, 0, false];
const spent = setTimeout(() => (isUp ? write() : (isUp = true)), 300).unref();
setInterval(async () => {
  const { rowCount } = await pool.query("delete from jobs where due_at < now()");
  if (dueAt > 0 && dueAt < new Date()) [dueAt, turns] = [0, 1];
  if (rowCount > 0 || --turns === 0) write();
}, 200);
const paths = { ${Object.entries(LATE_WRITES).map(([path, code]) => `"/${path}": async () => ${code}`)} };
createServer(async ({ url }, response) => response.end(void (await paths[url]?.()))).listen(process.env.PORT, "127.0.0.1");`;

const SILENCE_MS = 5_000;

async function withIdleService(command: string, slow: string, work: (target: RestorableTarget) => Promise<void>) {
  const scripts = { start: "node server.mjs" };
  const directory = await temporaryFiles({ "server.mjs": SERVER, "package.json": JSON.stringify({ scripts }) });
  const env = { PORT: "${port}", DB: "${postgres}", SLOW: slow, npm_config_update_notifier: "false" };
  const file = { name: "late", start: { command, env, ready: "GET /", replicas: 1 }, journeys: { smoke: { command } } };
  await using started = await StartedService.open(
    parseTarget(file, directory, (complaints) => new Failure("usage", JSON.stringify(complaints))),
    { directory: join(directory, "out"), signal: new AbortController().signal, progress: { step() {}, scenario() {} } },
  );
  await started.observe(async (_, target) => {
    await work(target);
    return { exchanges: [], end: await target.state.checkpoint(), hasUpgrades: false };
  });
}

test("a wait ends early below `npm start`, but never before a late write", async () => {
  await using slow = await serving((_, respond) => sleep(1_000).then(() => respond({ connection: "close" })));
  await withIdleService("npm start", slow.url.href, async ({ gate, waits, service: { running } }) => {
    const results: Record<string, string> = {};
    for (const path of Object.keys(LATE_WRITES)) {
      gate.reset();
      await waits.settle(SILENCE_MS);
      const isProven = gate.proof.ms >= SILENCE_MS;
      await gate.asking(() => fetch(new URL(path, running.urls[0])));
      const notified = path === "notification" && sleep(1_000).then(() => notify(Object.values(running.databases)[0]));
      const hasWritten = () => gate.observed.some(({ commits }) => commits?.includes("mails"));
      await until(() => hasWritten() || waits.isSettled(SILENCE_MS), 30_000);
      results[path] = !hasWritten() ? "missed" : isProven ? "awaited" : "the clock was off";
      await notified;
    }
    expect(results).toEqual(Object.fromEntries(Object.keys(LATE_WRITES).map((path) => [path, "awaited"])));
  });
}, 120_000);

test("a process without the hook keeps the waits real", async () => {
  await withIdleService("sleep 999 & node server.mjs", "", async ({ gate, waits }) => {
    await waits.pass(500);
    expect(gate.proof.ms).toBe(0);
  });
});

/** The job is due 200 ms after its request, and the poll comes after 500 ms. An early poll would find nothing. */
const DELAYED = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query("create table payments (key text primary key, status text, due_at timestamptz)");
const poll = setInterval(() => pool.query("update payments set status = 'paid' where status = 'open' and due_at < now()"), 500);
createServer(async ({ method, headers }, response) => {
  const add = "insert into payments values ($1, 'open', now() + interval '200 ms') on conflict do nothing";
  if (method === "POST") await pool.query(add, [headers["idempotency-key"]]).then(() => poll.refresh());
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
