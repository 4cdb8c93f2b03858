/** The reports of recorded runs of `once`, `scheduled`, and `race`. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { repeatWithoutRecipe } from "../api/failures/replay.ts";
import { provedRun } from "../api/judge/judge-run.ts";
import { reportOf } from "../api/reports/run-report.ts";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { readHistory } from "../history/read-history.ts";
import { excerptsOf } from "../operations/report/failures/make-excerpt.ts";
import { type Report, reportSchema } from "./report.ts";
import { shownFailure } from "./reporters/failures/shown-failure.ts";
import { toldCauses } from "./reporters/failures/told-causes.ts";
import { headlineOf } from "./reporters/html/headline.ts";
import { htmlReport } from "./reporters/html/report-page.tsx";
import { junitReport } from "./reporters/junit.ts";
import { markdownReport } from "./reporters/markdown/markdown.ts";
import { terminalReport } from "./reporters/terminal/terminal.ts";
import { briefReport } from "./reporters/terminal/terminal-brief.ts";

async function judged(name: string, edit = (history: string) => history) {
  const path = join(await temporaryFiles(), "history.ndjson");
  await writeFile(path, edit(gunzipSync(await readFile(join(FIXTURES, "keyless", `${name}.ndjson.gz`))).toString()));
  const history = await readHistory(path);
  const judgement = provedRun(history);
  const report = reportOf(judgement);
  const options = { color: false, callerHeaders: {}, excerpts: excerptsOf(judgement, report) };
  return { judgement, report, options, brief: briefReport(report, options) };
}

/** For each cause: its headline, its repair, and its first marked step. */
function causesIn(report: Report): readonly (readonly unknown[])[] {
  return toldCauses(report)
    .map(shownFailure)
    .map((one) => {
      const row = one.trace?.rows.find(({ mark }) => mark !== undefined);
      return [headlineOf(one, null), one.advice?.id, `${row?.by}: ${row?.mark}`];
    });
}

const TWICE = "A request about one object took effect twice";
const ITEM_TWICE = "Scheduled runs handled an item twice";
const LOST = "A request about one object lost its effect";
const TOO_MANY = "Too many competing requests were accepted";
const STOPS = "the response of a finished request, so the client stops. But an effect is missing";

const CAUSES = {
  guarded: [],
  counter: [],
  unchecked: [[TWICE, "skip-what-is-done", "A2: written a second time: step 4 did the same, and both were committed"]],
  overlap: [[TWICE, "guard-the-write", "A2: the same mail again: step 4 has taken effect"]],
  "early-done": [
    [
      'A duplicate was told "done", and the first request then failed',
      "say-done-when-done",
      "A2: the response of a finished request, but A1 is still at work, and fails in step 11",
    ],
  ],
  refusal: [
    [
      "A refused request took effect",
      "refuse-before-writing",
      "A2: this is committed, although A2 is refused in step 14",
    ],
  ],
  "refusal-in-body": [
    [
      "A refused request took effect",
      "refuse-before-writing",
      "B: this is committed, although B is refused in step 23",
    ],
  ],
  reminders: [[ITEM_TWICE, "claim-each-item", "A2: the same mail again: step 4 has taken effect"]],
  billing: [
    [ITEM_TWICE, "claim-each-item", "A2: the same charge again: step 16 has taken effect"],
    [ITEM_TWICE, "provider-key-from-item", "A2: the same charge again: step 5 has taken effect"],
  ],
  booking: [[TOO_MANY, "guard-the-write", "A: accepted as well as B, but one after another they do not all win"]],
  "no-limit": [[TOO_MANY, "check-the-limit", "B: accepted as well as A, but only 1 may win"]],
  faults: [
    [
      "Competing requests ended as no sequence of them would",
      "update-in-place",
      "A: the last write to accounts, which is wrong at the end",
    ],
    [LOST, "leave-failed-work-open", `A: ${STOPS}`],
    [LOST, "commit-state-with-effect", `A2: ${STOPS}`],
    [
      "Scheduled runs left an item unfinished",
      "commit-state-with-effect",
      "A2: an item is still unfinished after this run",
    ],
    // The request that swallows an error also has two commits.
    [LOST, "commit-state-with-effect", `A2: ${STOPS}`],
  ],
};

test.each(Object.entries(CAUSES))("the run %s has its headlines, repairs, and marked steps", async (name, causes) => {
  expect(causesIn((await judged(name)).report)).toEqual(causes);
});

test.each(Object.keys(CAUSES))("no format speaks of a client's key or of a contract in the run %s", async (name) => {
  const { report, options, brief } = await judged(name);
  const page = htmlReport(report, options.excerpts).replace(/<(style|script)\b.*?<\/\1>/gs, "");
  const json = JSON.stringify(reportSchema.parse(report)).replace(/"\w+":/g, "");
  for (const text of [
    brief,
    terminalReport(report, options),
    markdownReport(report),
    junitReport(report),
    page,
    json,
  ]) {
    const rest = text.replace(/provider[ -]key|\{ idempotencyKey: /g, "");
    expect(rest.match(/.{0,40}(key|idempoten|contract).{0,40}/gi)).toBeNull();
  }
});

test("a pass has no row for the harms of keys, and names the checks that it could add", async () => {
  const { brief } = await judged("guarded");
  expect(brief).not.toContain("not checked");
  expect(brief).toMatch(/Not tested\n(.*\n)*.* rules: .*\n.* race: .*\n.* idemproof load .*\n\nPASS {2}1 route/);
});

test('an untrue "done" cannot be permitted by ignoring a column', async () => {
  expect((await judged("early-done")).brief).not.toContain("tables.ignore");
  expect((await judged("faults")).brief).toContain("tables.ignore");
});

test("an amount that moved twice cannot be permitted by ignoring its table", async () => {
  for (const name of ["unchecked", "refusal-in-body", "deposit", "many-reads"])
    expect((await judged(name)).brief).not.toContain("if this is intended");
});

test("a stale read points at the write that commits with the effect, and not at a counter", async () => {
  const { report, options } = await judged("deposit");
  expect(terminalReport(report, options)).toMatch(
    /select \* from rentals .*\n.* this reads before the write of step 13 [\s\S]* 13 {2}A2 +update rentals set status/,
  );
});

test("no read is marked if several could be the check", async () => {
  const { brief } = await judged("many-reads");
  expect(brief).toContain("written a second time");
  expect(brief).not.toContain("this reads before");
});

test("the written tables come first among the watched ones", async () => {
  expect((await judged("many-reads")).brief).toMatch(/watched the tables oscar_accounts_/m);
});

test("an open question does not keep a rule from holding, but an early end does", async () => {
  const verbose = async (name: string) => judged(name).then(({ report, options }) => terminalReport(report, options));
  expect(await verbose("deposit")).toMatch(/broken rules +none found: 1 rule held/);
  expect(await verbose("mistyped")).toMatch(/broken rules +not decided: the run ended early/);
});

test("a command that cannot start is not blamed on the database", async () => {
  expect((await judged("mistyped")).report.reasons).toEqual([expect.stringContaining("Cannot find module")]);
});

test("an item that waits for a later run gets no advice about job queues", async () => {
  const { brief } = await judged("mail-queue");
  expect(brief).toContain("A later try may succeed");
  expect(brief).not.toContain("BullMQ");
});

test.each([
  ["run", "", "", "held"],
  ["explore", '"isRelated":true', '"explores":true,', "inconclusive"],
  ["fuzz", '"isQuiet":true', '"hasRandomTrials":true,', "inconclusive"],
])(
  "a failure without a recipe from %s is fixed only if the scenario has its trial",
  async (_, place, added, result) => {
    const { report } = await judged("overlap", (history) => history.replace(place, added + place));
    const { judgement } = await judged("guarded");
    const repeats = toldCauses(report).map(({ lead }) => repeatWithoutRecipe(judgement, lead).result);
    expect(repeats).toEqual([result]);
  },
);

test("a wrong number of rows cannot be permitted by ignoring their table", async () => {
  const violations = (await judged("faults")).report.invariants.flatMap((one) => one.violations);
  const permits = violations.flatMap(({ actual, permit }) => (actual.includes("rows in payments") ? [permit] : []));
  expect(new Set(permits)).toEqual(new Set([undefined]));
});
