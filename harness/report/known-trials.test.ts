import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../dev/testing/route-sketch.ts";
import { FAULT, row, set } from "../dev/testing/trial-sketch.ts";
import {
  AFTER_ALL_WORK,
  RACE_AT_LIMIT,
  RACE_IN_ROUTE,
  raceWith,
  type TrialIdentity,
} from "../model/run/trial-identity.ts";
import { missedGap, RATE_LIMITED } from "../model/run/trial-situation.ts";
import { comparedWith, knownFileOf } from "./known.ts";
import { type KnownFile, knownFileSchema, knownFileText } from "./known-file.ts";
import { factLines } from "./reporters/failures/advice-lines.ts";
import { knownLines } from "./reporters/failures/known-text.ts";
import { toldCauses } from "./reporters/failures/told-causes.ts";
import { htmlReport } from "./reporters/html/report-page.tsx";
import { markdownReport, markdownSummary } from "./reporters/markdown/markdown.ts";
import { routeCounts } from "./reporters/route-rows.ts";
import { scorecardOf } from "./reporters/scorecard.ts";
import { briefReport } from "./reporters/terminal/terminal-brief.ts";
import { updatedKnown } from "./updated-known.ts";

const [PAY, SHIP] = ["POST /pay", "POST /ship"];
const REPEAT = { family: "repeat", name: "a repeat" } as const;
const DUPLICATE = { family: "duplicate-race", name: "a race with its duplicate" } as const;
const ERROR = { family: "fault", name: "an error at a write to orders" } as const;
const KILL = { family: "fault", name: "a kill before a commit of orders" } as const;
const PAYLOAD = { family: "other-payload", name: "its key with another amount" } as const;
const USER = { family: "other-user", name: "the key of another user" } as const;
const TABLES = ["orders", "mails"];

/** A clean request adds a row to each table. This trial adds a second one to those that are `doubled`. */
function played(identity: TrialIdentity, doubled: readonly string[] = ["orders"], route = PAY): RouteSketch {
  const changes = { once: TABLES.map((one) => row(one)), actual: [...TABLES, ...doubled].map((one) => row(one)) };
  return { route, changes, end: { identity }, trial: { kind: identity === REPEAT ? "repeat" : "interleaving" } };
}

const right = (identity: TrialIdentity, route = PAY) => played(identity, [], route);
const burst = (doubled: readonly string[]): RouteSketch => ({
  ...played(DUPLICATE, doubled),
  trial: { kind: "at-once" },
});
const older = (one: RouteSketch): RouteSketch => ({ ...one, end: {} });
const fileOf = (routes: readonly RouteSketch[]): KnownFile =>
  knownFileSchema.parse(JSON.parse(knownFileText(knownFileOf([reportOfRoutes(routes)]))));
const compared = (then: readonly RouteSketch[], now: readonly RouteSketch[]) =>
  comparedWith(reportOfRoutes(now), [fileOf(then)]);

test.each<[string, RouteSketch[], RouteSketch[]]>([
  ["another use of the key", [played(PAYLOAD)], [played(PAYLOAD), played(USER)]],
  ["a fault that was right before", [played(ERROR), right(KILL)], [played(ERROR), played(KILL)]],
  ["a fault that was not played, with another harm", [played(ERROR)], [played(KILL, ["mails"])]],
  [
    "a plain race with another harm than the race for a limit",
    [played(RACE_AT_LIMIT)],
    [played(RACE_IN_ROUTE, TABLES)],
  ],
  ["a further table in the same trial", [played(ERROR)], [played(ERROR, TABLES)]],
  ["a table that only another trial has harmed", [played(ERROR), played(KILL, TABLES)], [played(ERROR, TABLES)]],
  [
    "a further table in a held race, beside a burst",
    [played(DUPLICATE), burst(["orders"])],
    [played(DUPLICATE, TABLES)],
  ],
  ["the same trial on another route", [played(ERROR)], [played(ERROR, ["orders"], SHIP)]],
  [
    "a race with another route that was right before",
    [played(DUPLICATE), right(raceWith(PAY), SHIP)],
    [played(DUPLICATE), played(raceWith(PAY), ["orders"], SHIP)],
  ],
])("%s is new", (_, then, now) => {
  expect(compared(then, then)).toEqual({ result: "pass", new: [], fixed: [] });
  expect(compared(then, now)).toMatchObject({ result: "fail", new: [{ trial: now.at(-1)?.end?.identity?.name }] });
});

test.each<[string, RouteSketch[], RouteSketch[]]>([
  ["the same fault at a statement that has moved", [played({ ...ERROR, nth: 2 }), right(ERROR)], [played(ERROR)]],
  ["a fault that only a whole run plays, with the same harm", [played(ERROR)], [played(ERROR), played(KILL)]],
  ["a plain race that exceeds the same limit", [played(RACE_AT_LIMIT), right(RACE_IN_ROUTE)], [played(RACE_IN_ROUTE)]],
  ["a race for a limit that a plain race has exceeded", [played(RACE_IN_ROUTE)], [played(RACE_AT_LIMIT)]],
  ["a part of the harm", [played(ERROR, TABLES)], [played(ERROR)]],
  ["a burst after a held interleaving", [played(DUPLICATE)], [burst(["orders"])]],
  ["a burst that doubles another of its writes", [burst(["orders"])], [burst(TABLES)]],
  ["a new race with a route that lacks a lock", [played(DUPLICATE)], [played(raceWith(PAY), TABLES, SHIP)]],
])("%s is known", (_, then, now) => {
  expect(compared(then, now)).toMatchObject({ result: "pass", new: [] });
});

test("a trial that looked like a failure beside it is accepted without a second play", () => {
  const then = [played(ERROR), { ...played(KILL), end: { identity: KILL, isUnconfirmed: true } } as const];
  expect(fileOf(then).failures).toMatchObject([{ trials: [KILL.name, ERROR.name], wrong: ["orders: extra"] }]);
  expect(compared(then, [played(KILL)]).result).toBe("pass");
});

const READ = { family: "fault", name: "an error at a read of authors" } as const;
const MIDWAY = "after 1 of 2 commits and calls";

function faulted(identity: TrialIdentity, circumstance: string, end: RouteSketch["end"] = {}): RouteSketch {
  return { ...played(identity), statuses: [500, 201], trial: FAULT, end: { identity, circumstance, ...end } };
}

test("a fault after all the work is a failure of its own, and each failure saves only its own trials", () => {
  const routes = [
    faulted(ERROR, MIDWAY),
    faulted(READ, AFTER_ALL_WORK),
    faulted(KILL, MIDWAY, { isUnconfirmed: true }),
  ];
  const { failures } = fileOf(routes);
  const trialsOf = (id: string) => failures.flatMap(({ finding, trials }) => (finding === id ? trials : []));
  const causes = toldCauses(reportOfRoutes(routes));
  expect(causes.map(({ id }) => trialsOf(id))).toEqual([[KILL.name, ERROR.name], [READ.name]]);
  expect(causes.flatMap(factLines).join()).not.toContain("played only once");
});

test("an unconfirmed trial that no failure explains is printed with the failure that saves it", () => {
  const routes = [faulted(ERROR, MIDWAY), faulted(READ, AFTER_ALL_WORK, { isUnconfirmed: true })];
  expect(fileOf(routes).failures).toMatchObject([{ trials: [READ.name, ERROR.name] }]);
  expect(toldCauses(reportOfRoutes(routes)).flatMap(factLines)).toContainEqual([
    "note",
    `Also wrong, but played only once: ${READ.name} (orders: extra)`,
  ]);
});

/** A clean request moves two amounts of a wallet. This trial moves those that are `doubled` twice. */
function moving(doubled: readonly string[], identity: TrialIdentity = ERROR, table = "wallets"): RouteSketch {
  const changeOf = (twice: readonly string[]) => ({
    ...set("balance", "100", "", table),
    was: { balance: "100", credit: "100" },
    cells: Object.fromEntries(["balance", "credit"].map((one) => [one, twice.includes(one) ? "200" : "150"])),
  });
  return { ...played(identity), changes: { once: [changeOf([])], actual: [changeOf(doubled)] } };
}

test.each<[string, RouteSketch, string]>([
  ["the same column", moving(["balance"]), "pass"],
  ["the same column of a renamed table", moving(["balance"], ERROR, "purses"), "pass"],
  ["a further column", moving(["balance", "credit"]), "fail"],
  ["another column", moving(["credit"]), "fail"],
  ["a further column in a trial that never ran", moving(["balance", "credit"], KILL), "fail"],
])("a known failure that now harms %s is a %s", (_, now, result) => {
  expect(compared([moving(["balance"])], [now]).result).toBe(result);
});

test("a race of two requests may harm the columns of either, but no more of them", () => {
  const resultWith = (...columns: string[]) =>
    compared([moving(["balance"], RACE_IN_ROUTE)], [moving(columns, RACE_IN_ROUTE)]).result;
  expect([resultWith("credit"), resultWith("balance", "credit")]).toEqual(["pass", "fail"]);
});

test("an entry without columns accepts each column of its table, until it is saved again", () => {
  const saved = fileOf([moving(["balance"])]);
  const file = { ...saved, failures: saved.failures.map(({ columns: _, ...one }) => one) };
  expect(comparedWith(reportOfRoutes([moving(["balance", "credit"])]), [file]).result).toBe("pass");
  expect(updatedKnown(file, [reportOfRoutes([moving(["balance"])])]).file.failures).toEqual(saved.failures);
});

test("a failure is fixed only if one of its trials was played", () => {
  expect([right(ERROR), right(KILL)].map((now) => compared([played(ERROR)], [now]).fixed.length)).toEqual([1, 0]);
});

test("a new failure has a cause of its own, although the report would join it with a known one", () => {
  const [known, now] = [[fileOf([played(ERROR), right(KILL)])], [played(ERROR), played(KILL)]];
  expect(reportOfRoutes(now).causes).toHaveLength(1);
  const report = reportOfRoutes(now, [], known);
  const causes = toldCauses({ ...report, known: comparedWith(report, known) });
  expect(causes.map(({ lead, isKnown }) => [lead.route?.identity?.name, isKnown])).toEqual([
    [KILL.name, false],
    [ERROR.name, true],
  ]);
});

test("a route that only races with one without a lock is not blamed", () => {
  const { causes, routes } = reportOfRoutes([played(raceWith(PAY), TABLES, SHIP), played(DUPLICATE)]);
  expect(causes).toHaveLength(1);
  expect(routes).toMatchObject([{ reason: `it has a part in the failure of ${PAY}` }, { result: "fail" }]);
});

test("a route that fails only in a race with the blamed one is named, and counted as its row is marked", () => {
  const routes = [played(raceWith(PAY), TABLES, SHIP), played(DUPLICATE)];
  const failed = briefReport(reportOfRoutes(routes), { color: false, callerHeaders: {} });
  expect(failed).toMatch(/also in +POST \/ship \(only in a race with POST \/pay\)/);
  expect(routeCounts(reportOfRoutes(routes))).toBe("2 routes: 2 failed");
  const gate = gateOf(routes, routes);
  expect(routeCounts(gate)).toBe("2 routes: 2 known to fail");
  expect(scorecardOf(gate).rows.map(({ mark }) => mark)).toEqual(["known", "known"]);
});

test("a file of an earlier release covers what it did, and the run says how to sharpen it", () => {
  const report = reportOfRoutes([played(PAYLOAD), played(USER)]);
  const known = comparedWith(report, [fileOf([older(played(PAYLOAD))])]);
  expect(known.result).toBe("pass");
  expect(knownLines({ ...report, known })[0]).toContain("`idemproof accept all` sharpens");
  expect(compared([played(PAYLOAD)], [older(played(PAYLOAD))])).toMatchObject({ result: "pass", new: [], fixed: [] });
});

test("a file of an earlier release covers the trials that its failure has ended, as long as that one fails", () => {
  const resultBeside = (repeat: RouteSketch) =>
    compared([older(played(REPEAT))], [repeat, played(KILL, TABLES)]).result;
  expect([played(REPEAT), right(REPEAT)].map(resultBeside)).toEqual(["pass", "fail"]);
});

function savedOver(then: readonly RouteSketch[], now: readonly RouteSketch[]) {
  const old = fileOf(then);
  const failures = old.failures.map((one) => ({ ...one, note: `ticket of ${one.operation}` }));
  return updatedKnown({ ...old, failures }, [reportOfRoutes(now)]);
}

test("saving sharpens an entry of an earlier release, and keeps its note", () => {
  expect(savedOver([older(played(USER))], [played(USER)]).file.failures).toMatchObject([
    { trials: [USER.name], note: `ticket of ${PAY}` },
  ]);
});

test("saving removes what is fixed, and keeps the routes and the trials that the run did not test", () => {
  const then = [played(USER), played(ERROR), played(KILL), played(ERROR, ["orders"], SHIP)];
  const { file, fixed, untested } = savedOver(then, [right(USER), played(ERROR)]);
  expect([fixed, untested]).toMatchObject([[{ trials: [USER.name] }], [{ operation: SHIP }]]);
  expect(file.failures).toMatchObject([
    { operation: PAY, trials: [KILL.name, ERROR.name], note: `ticket of ${PAY}` },
    { operation: SHIP, note: `ticket of ${SHIP}` },
  ]);
  expect(Object.keys(file.tried ?? {})).toEqual([PAY, SHIP]);
});

test.each<[string, RouteSketch[], RouteSketch[]]>([
  ["other harm in its trial", [played(ERROR)], [played(ERROR, ["mails"])]],
  ["a failure that ends some of its trials", [played(ERROR), played(KILL)], [right(ERROR), played(USER, ["mails"])]],
  ["a question in its trial", [played(ERROR)], [{ ...writing(["orders", "audit_log"], ["audit_log"], ERROR) }]],
])("a known failure behind %s is not fixed, and saving keeps it", (_, then, now) => {
  expect(compared(then, now).fixed).toEqual([]);
  const { file, fixed } = savedOver(then, now);
  expect(fixed).toEqual([]);
  expect(file.failures).toContainEqual(expect.objectContaining({ wrong: ["orders: extra"], note: `ticket of ${PAY}` }));
});

test("saving does not repeat what another file of the target has", () => {
  const { file } = updatedKnown(undefined, [reportOfRoutes([played(USER), played(ERROR)])], [fileOf([played(USER)])]);
  expect(file.failures).toMatchObject([{ trials: [ERROR.name] }]);
});

function gateOf(then: readonly RouteSketch[], now: readonly RouteSketch[]) {
  const known = [fileOf(then)];
  const report = reportOfRoutes(now, [], known);
  return { ...report, known: comparedWith(report, known) };
}

function writing(
  tables: readonly string[],
  doubled: readonly string[],
  identity: TrialIdentity = DUPLICATE,
): RouteSketch {
  const changes = { once: tables.map((one) => row(one)), actual: [...tables, ...doubled].map((one) => row(one)) };
  return { ...played(identity), changes };
}

test.each([
  ["a renamed table", ["sales", "mails"], ["sales"], "pass"],
  ["a renamed table and an old one", ["sales", "mails"], ["sales", "mails"], "fail"],
  ["a renamed table and a new one", ["sales", "fees", "mails"], ["sales", "fees"], "fail"],
  ["a new table beside the repaired one", ["orders", "sales", "mails"], ["sales"], "fail"],
  ["an old table, after the known one was removed", ["mails"], ["mails"], "fail"],
])("known harm in %s (the route writes %j, and doubles %j) is a %s", (_, tables, doubled, result) => {
  expect(compared([played(DUPLICATE)], [writing(tables, doubled)]).result).toBe(result);
});

test("a rename reaches the names of trials and files without `routes`, and saving keeps the note", () => {
  const now = [writing(["sales", "mails"], ["sales"], { ...ERROR, name: "an error at a write to sales" })];
  const file = { ...fileOf([played(ERROR)]), routes: {} };
  const renamed = [{ route: PAY, from: "orders", to: "sales" }];
  expect(comparedWith(reportOfRoutes(now), [file])).toEqual({ result: "pass", new: [], fixed: [], renamed });
  expect(savedOver([played(ERROR)], now).file.failures).toMatchObject([
    { wrong: ["sales: extra"], note: `ticket of ${PAY}` },
  ]);
});

test("a known failure that cannot be confirmed passes, unless more is wrong or undecided", () => {
  const once = (tables: readonly string[]): RouteSketch => ({
    ...played(ERROR, tables),
    end: { identity: ERROR, isUnconfirmed: true },
    gaps: [],
    situations: [],
  });
  const limited = (...all: TrialIdentity[]): RouteSketch => ({
    ...right(REPEAT),
    gaps: all.map((identity) => missedGap("errors", identity.name, { identity, isRateLimited: true })),
    situations: [],
  });
  const gates = [once(["orders"]), limited(ERROR), once(TABLES), limited(ERROR, KILL)].map((now) =>
    gateOf([played(ERROR)], [now]),
  );
  expect(gates.map(({ known }) => known.result)).toEqual(["pass", "pass", "inconclusive", "inconclusive"]);
  expect(gates.flatMap(({ known }) => known.fixed)).toEqual([]);
  expect(gates.map((one) => knownLines(one))[1]).toEqual([
    `known, but not confirmed: ${PAY} with ${ERROR.name}: ${RATE_LIMITED}`,
  ]);
});

test("every view says what is new, fixed, and newly untested, and known cells keep their mark", () => {
  const gate = gateOf(
    [played(DUPLICATE), played(PAYLOAD), right(ERROR), right(USER)],
    [played(DUPLICATE), right(PAYLOAD), played(ERROR)],
  );
  const page = htmlReport(gate, []).replace(/.*<main>/s, "");
  for (const view of [markdownReport(gate), page]) {
    expect(view.slice(0, 700)).toMatch(
      /POST \/pay: the user.*fixed: .*another amount.*newly untested: POST \/pay \(user\)/is,
    );
    expect(view).toContain("1 new failure, 1 known failure");
  }
  expect(briefReport(gate, { color: false, callerHeaders: {} })).toMatch(
    /fixed: .*another amount.*\nnewly untested: POST \/pay \(user\).*\n! POST .*\n\n✗ POST \/pay: .*\n\nFAIL .*; 1 new failure;/,
  );
  const marks = scorecardOf(gate).rows[0]?.cells.map(({ title, mark }) => [title, mark]) ?? [];
  expect(Object.fromEntries(marks)).toMatchObject({ "at once": "known", errors: "fail" });
});

test("a passing gate of 60 routes shows at most 40 lines, and folds its known failures", () => {
  const routes = [...Array.from({ length: 59 }, (_, index) => right(REPEAT, `POST /r${index}`)), played(ERROR)];
  const gate = gateOf(routes, routes);
  const closed = markdownReport(gate).replaceAll(/<\/summary>.*?<\/details>/gs, "");
  for (const view of [briefReport(gate, { color: false, callerHeaders: {} }), markdownSummary(gate), closed]) {
    expect(view.trimEnd().split("\n").length).toBeLessThanOrEqual(40);
    expect(view).toMatch(/POST \/pay.*more routes/s);
  }
  expect(htmlReport(gate, [])).toMatch(/<details><summary>! 1 known failure<\/summary><section class="cause"/);
});

test("a known failure follows its commit into a transaction, unless that commit remains or more is damaged", () => {
  const joined = { ...KILL, name: "a kill before a commit of mails" };
  const runs = [[played(joined)], [played(joined, TABLES)], [right(KILL), played(joined)]];
  expect(runs.map((now) => compared([played(KILL), right(joined)], now).result)).toEqual(["pass", "fail", "fail"]);
});

const PAY_RACE = played(raceWith(SHIP));
const shipRace = (doubled = ["orders"]) => played(raceWith(PAY), doubled, SHIP);

test.each([
  ["this release", PAY_RACE],
  ["a release without names of trials", older(PAY_RACE)],
])("a race in a file of %s is known from its other route, and is not fixed there", (_, race) => {
  for (const now of [[shipRace()], [shipRace(), right(raceWith(SHIP))]])
    expect(compared([race], now)).toMatchObject({ result: "pass", new: [], fixed: [] });
  for (const now of [shipRace(TABLES), played(raceWith("POST /refund"), ["orders"], SHIP)])
    expect(compared([race], [now]).result).toBe("fail");
  expect(savedOver([race], [shipRace(), right(raceWith(SHIP))]).file.failures).toMatchObject([
    { operation: SHIP, note: `ticket of ${PAY}` },
  ]);
});

test("the other route may blame another write for a known race, but no new table", () => {
  const inNewTable = { ...writing([...TABLES, "fees"], ["fees"], raceWith(PAY)), route: SHIP };
  const runs = [shipRace(["mails"]), inNewTable, played(raceWith(SHIP), ["mails"])];
  expect(runs.map((now) => compared([PAY_RACE], [now]).result)).toEqual(["pass", "fail", "fail"]);
  expect(compared([PAY_RACE, shipRace()], [shipRace(["mails"])]).result).toBe("fail");
});

test("a race that passes from its other route is fixed only if the run has tested both", () => {
  const runs = [[shipRace([])], [shipRace([]), right(REPEAT)]];
  expect(runs.map((now) => compared([PAY_RACE], now).fixed.length)).toEqual([0, 1]);
  expect(runs.map((now) => savedOver([PAY_RACE], now).file.failures.length)).toEqual([1, 0]);
});

test("saving keeps the harm that a failing race shows only from its other route", () => {
  const { file } = savedOver([shipRace(["mails"])], [PAY_RACE, right(REPEAT, SHIP)]);
  expect(file.failures.map(({ wrong }) => wrong)).toEqual([["orders: extra"], ["mails: extra"]]);
});

test("a known race follows a renamed table from its other route", () => {
  const now = { ...writing(["sales", "mails"], ["sales"], raceWith(PAY)), route: SHIP };
  expect(compared([PAY_RACE, right(REPEAT, SHIP)], [now]).result).toBe("pass");
});
