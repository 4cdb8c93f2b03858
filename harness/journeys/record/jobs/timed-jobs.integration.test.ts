// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { timedJobsProject } from "../../../dev/testing/timed-jobs-project.ts";
import type { Report } from "../../../report/report.ts";
import { runSummaryOf } from "../../../report/reporters/run-summary.ts";

const SCHEDULE = `for (const job of [jobs.release, jobs.cleanUp, jobs.archive]) setInterval(job, 3_600_000);
setInterval(() => jobs.sql("select id from loans where due_at < now()").catch(() => {}), 500);
setTimeout(() => server.close(), 86_400_000);`;

async function run(isFixed: boolean) {
  const directory = await temporaryFiles(
    timedJobsProject({ isFixed, paths: "/holds:confirm /gifts", schedule: SCHEDULE }),
  );
  const flags = "--quick --json --no-minimise --only race --only expired-retention --route JOB --route /gifts";
  const { stdout } = await idemproof(["run", "target.yaml", ...flags.split(" ")], { directory });
  const report: Report = JSON.parse(stdout);
  return { report, stdout, violations: report.invariants.flatMap((one) => one.violations) };
}

test("an hourly job that races with a request fails, and so does a cleanup of keys in progress", async () => {
  const { violations } = await run(false);
  const ofJob = violations.find(({ route }) => route?.name === "JOB release in main.mjs");
  expect(ofJob?.route?.trigger).toMatch(/^an hour after POST \/holds: /);
  expect(violations.map(({ advice }) => advice?.id)).toContain("clean-up-only-old-keys");
});

test("a job that only a start runs is tested, in a state that the test leaves out", async () => {
  const schedule = `await jobs.refund(); await jobs.sql("insert into boots default values");`;
  const files = timedJobsProject({ isFixed: false, paths: "/orders:pay /orders:cancel", schedule });
  const flags = "--quick --json --no-minimise --bail --only scheduled-run --route JOB";
  const { stdout } = await idemproof(["run", "target.yaml", ...flags.split(" ")], {
    directory: await temporaryFiles(files),
  });
  const { invariants, routes }: Report = JSON.parse(stdout);
  const triggers = invariants.flatMap((one) => one.violations).map(({ route }) => route?.trigger);
  expect(triggers).toEqual([
    expect.stringMatching(/^40 days after POST \/orders\/:id\/pay, then POST \/orders\/:id\/cancel: JOB at start/),
  ]);
  // The log row that every start adds must not count as an effect of the job.
  expect(routes).toMatchObject([{ route: "JOB at start", repeat: "changes-nothing" }]);
});

test("the work of a poll is not taken for a job of the start, although it happens during a start", async () => {
  // The start only reads the orders. A view hides that the poll depends on the time, so the poll is no timed job.
  const schedule = `await jobs.sql("select pg_advisory_xact_lock(1); do $$ begin if to_regclass('stale') is null then " +
  "create view stale as select id from orders where status = 'new' and created_at < now() - interval '1 day'; end if; end $$");
await jobs.sql("select count(*) from orders");
const poll = async () => {
  for (const { id } of await jobs.sql("select id from stale"))
    await jobs.sql("update orders set status = 'void' where id = $1", [id]);
};
setInterval(() => poll().catch(() => {}), 300);`;
  const flags = "--quick --json --no-minimise --only retry-after-answer";
  const { stdout } = await idemproof(["run", "target.yaml", ...flags.split(" ")], {
    directory: await temporaryFiles(timedJobsProject({ isFixed: true, paths: "/orders /gifts", schedule })),
  });
  expect(runSummaryOf(JSON.parse(stdout)).result).toBe("pass");
  expect(stdout).not.toContain("JOB at start");
});

test.each([
  ["is no job", "", []],
  ["hides no job that the start runs", "await jobs.release();", ["JOB at start"]],
])("a readiness check that reads due rows %s", async (_, atStart, routes) => {
  const schedule = `const [serve] = server.listeners("request");
server.removeAllListeners("request").on("request", async (...given) => {
  if (given[0].url === "/") await jobs.sql("select id from holds where created_at > now() - interval '1 day'").catch(() => {});
  serve(...given);
});
${atStart}`;
  const flags = "--quick --json --no-minimise --only retry-after-answer";
  const { stdout } = await idemproof(["run", "target.yaml", ...flags.split(" ")], {
    directory: await temporaryFiles(timedJobsProject({ isFixed: true, paths: "/holds", schedule })),
  });
  expect([...new Set(stdout.match(/JOB at start/g))]).toEqual(routes);
});

test("a table's name hides no work of a job, and a job that only logs its runs gets no trial", async () => {
  const schedule = `await jobs.sql(\`select pg_advisory_xact_lock(1); create table if not exists fee_history (loan_id int, amount int);
  create table if not exists run_log (at timestamptz default now())\`);
const charge = () => jobs.sql("insert into fee_history select id, 300 from loans where due_at < now()");
const report = () => jobs.sql("insert into run_log default values");
for (const job of [charge, report]) setInterval(job, 3_600_000);`;
  const flags = "--quick --json --no-minimise --only scheduled-run --route JOB";
  const { stdout } = await idemproof(["run", "target.yaml", ...flags.split(" ")], {
    directory: await temporaryFiles(timedJobsProject({ isFixed: true, paths: "/loans", schedule })),
  });
  expect(JSON.parse(stdout).routes).toMatchObject([{ route: "JOB charge in main.mjs", repeat: "runs-again" }]);
});

test("correct jobs pass beside a timer that stops the server, and a job without work is listed", async () => {
  const { violations, report } = await run(true);
  expect(violations).toEqual([]);
  expect(runSummaryOf(report)).toMatchObject({
    result: "pass",
    untestedJobs: [{ route: "JOB polls of loans" }, { route: "JOB archive in main.mjs" }],
  });
});
