// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { timedJobsProject } from "../../../dev/testing/timed-jobs-project.ts";
import type { Report } from "../../../report/report.ts";
import { runSummaryOf } from "../../../report/reporters/run-summary.ts";

/** Replaces the handlers of the project's server. `routes` is the code of an object with a function for each path. */
function serving(routes: string): string {
  return `const routes = ${routes};
server.removeAllListeners("request").on("request", async (request, response) => {
  const rows = await (routes[request.url.replace(/\\d+/, ":id")]?.(request) ?? Promise.resolve([{}])).catch(() => null);
  response.writeHead(rows ? (rows[0] ? 200 : 409) : 500, { "content-type": "application/json" });
  response.end(JSON.stringify(rows?.[0] ?? {}));
});`;
}

async function run(paths: string, schedule: string, flags: string, idleMs = 0) {
  const files = timedJobsProject({ isFixed: true, paths, schedule });
  const smoke = `await new Promise((resolve) => setTimeout(resolve, ${idleMs}));\n${files["smoke.mjs"]}`;
  const directory = await temporaryFiles({ ...files, "smoke.mjs": smoke });
  const { stdout } = await idemproof(["run", "target.yaml", ...`--quick --json --no-minimise ${flags}`.split(" ")], {
    directory,
  });
  const report: Report = JSON.parse(stdout);
  return { report, violations: report.invariants.flatMap((one) => one.violations) };
}

const HOLDS = serving(`{
  "/holds": () => jobs.sql("insert into holds (status) values ('open') returning id"),
  "/holds/:id/name": async ({ url }) => {
    await jobs.atomic((sql) => sql("update holds set guest = 'ann' where id = $1", [url.split("/")[2]]));
    return [{}];
  },
}`);

/** With `isLossy`, the sweeper never looks at a hold twice, so one that it has skipped stays open. */
function sweeper(isLossy: boolean): string {
  return `await jobs.sql(\`select pg_advisory_xact_lock(1); alter table holds add column if not exists guest text;
  create table if not exists seen (id int primary key)\`);
const sweep = () => jobs.atomic(async (sql) => {
  const due = "select id from holds where status = 'open' and created_at < now() - interval '30 minutes'";
  const fresh = await sql(\`insert into seen \${due} on conflict do nothing returning id\`);
  const rows = await sql(due + " for update skip locked");
  for (const { id } of rows)
    if (${!isLossy} || fresh.some((one) => one.id === id)) await sql("update holds set status = 'expired' where id = $1", [id]);
});
setInterval(() => sweep().catch(() => {}), 3_600_000);
${HOLDS}`;
}

test.each([
  ["passes, because its next run expires it", false],
  ["fails if no later run expires it", true],
])("a sweeper that skips a locked row %s", async (_, isLossy) => {
  const { violations, report } = await run("/holds:name", sweeper(isLossy), "--only race --route JOB --route name");
  expect(report.routes?.map(({ route }) => route)).toContain("JOB timer in main.mjs");
  expect(violations.map(({ route }) => route?.places)).toEqual(isLossy ? [["holds"]] : []);
});

/** The key and the gift are stored in two transactions. A retry that finds the key does no work. */
const GIFTS = serving(`{
  "/gifts": async ({ headers }) => {
    const made = await jobs.sql("insert into idempotency_keys (key) values ($1) on conflict do nothing returning key", [headers["idempotency-key"]]);
    if (made.length > 0) await finish(headers["idempotency-key"]);
    return ANSWER;
  },
}`);
const FINISH = `const finish = (key) => jobs.sql(\`with done as (update idempotency_keys set response = '{}' where key = $1 and response is null returning key)
  insert into gifts (amount) select 500 from done\`, [key]);`;
const STALE = "from idempotency_keys where response is null and created_at < now() - interval '2 minutes'";
const OF_GIFTS = "--only each-write-refused --route /gifts";

test.each([
  ["finishes the work passes", `for (const { key } of await jobs.sql("select key ${STALE}")) await finish(key)`, 0],
  ["does the work in each run fails", `await jobs.sql("insert into gifts (amount) select 500 ${STALE}")`, 1],
  ["only erases the evidence fails", `await jobs.sql("delete from gifts; delete from idempotency_keys")`, 1],
])("after an error, a service whose timer %s", async (_, work, failures) => {
  const timer = `setInterval(() => (async () => { ${work} })().catch(() => {}), 3_600_000);`;
  const { violations, report } = await run("/gifts", FINISH + GIFTS.replace("ANSWER", "[{}]") + timer, OF_GIFTS);
  expect(violations).toHaveLength(failures);
  expect(runSummaryOf(report).result).toBe(failures > 0 ? "fail" : "pass");
  expect(JSON.stringify(violations.map(({ trace }) => trace))).not.toContain("delete from gifts");
});

test.each([
  ["every five minutes frees a key in time", 300_000, 0],
  ["once a day leaves the client blocked", 86_400_000, 1],
])("a timer that runs %s", async (_, everyMs, failures) => {
  const answer = `jobs.sql("select response from idempotency_keys where response is not null")`;
  const timer = `setInterval(() => jobs.sql("delete ${STALE}").catch(() => {}), ${everyMs});`;
  const { violations } = await run("/gifts", FINISH + GIFTS.replace("ANSWER", answer) + timer, OF_GIFTS);
  expect(violations).toHaveLength(failures);
});

/** A retry with an old key is slower than the sweeper's interval, as on a busy machine. */
const SLOW_RETRY = serving(`{
  "/gifts": async ({ headers }) => {
    const key = [headers["idempotency-key"]];
    await jobs.sql(\`with made as (insert into idempotency_keys (key) values ($1) on conflict do nothing returning key)
      insert into holds (status) select 'open' from made\`, key);
    const [{ old }] = await jobs.sql("select now() - created_at between '9 min' and '1 hour' as old from idempotency_keys where key = $1", key);
    if (old) await jobs.sql("select pg_sleep(3.5)");
    return [{}];
  },
}`);

test("a sweeper does not run by itself on the rows that were aged with a key", async () => {
  const sweep =
    "update holds set status = 'expired' where status = 'open' and created_at < now() - interval '5 minutes'";
  const timer = `setInterval(() => jobs.sql("${sweep}").catch(() => {}), 3_100);`;
  const { report } = await run("/gifts", SLOW_RETRY + timer, "--only expired-retention --route /gifts");
  expect(runSummaryOf(report).result).toBe("pass");
  expect(JSON.stringify(report)).toContain("within a retention of 10 min");
});

test("a second play still waits for two slow polls that finish the aged work only together", async () => {
  const mark = `update idempotency_keys set response = '0' where key in (select key ${STALE})`;
  const work = `with done as (update idempotency_keys set response = '{}' where response::text = '0' returning key)
    insert into gifts (amount) select 500 from done`;
  const timers = [work, mark].map(
    (sql) => `setInterval(() => jobs.sql(${JSON.stringify(sql)}).catch(() => {}), 3_500);`,
  );
  const schedule = FINISH + GIFTS.replace("ANSWER", "[{}]") + timers.join("\n");
  // The test starts late, so that the run learns the interval of the polls.
  const { violations } = await run("/gifts", schedule, OF_GIFTS, 11_000);
  expect(violations).toEqual([]);
});
