import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes, type StatementSketch } from "../../dev/testing/route-sketch.ts";
import { FAULT, row, set } from "../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { comparedWith, knownFileOf } from "../../report/known.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { findingsOf } from "../../report/reporters/findings.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { routeRows } from "../../report/reporters/route-rows.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {} };
const RACE = { trial: { kind: "interleaving" } } as const;
const call = (place: string, cells = {}): StateChange => ({ place, kind: "call", cells });
const twice = (...once: StateChange[]) => ({ once, actual: [...once, ...once.map((one) => ({ ...one }))] });
const at = (line: number, file = "app.js") => ({ source: [{ file, line }] });
const otherUse = (route: string, words: string) => ({
  kind: "variation" as const,
  sent: [`${route} #1`, `${route} #1 ${words}`],
});

const TAG = { route: "POST /tags", ...RACE, changes: twice(row("tags")) };
const NOTE = { route: "POST /notes", trial: FAULT, statuses: [500, 201], changes: twice(row("notes")) } as const;
const MAIL = { route: "POST /invites", changes: twice(call("POST /mails at mail")) };
const BALANCE = {
  route: "POST /topups",
  ...RACE,
  changes: { once: [set("balance", "0", "30")], actual: [set("balance", "0", "60")] },
};
const CHARGE = {
  route: "POST /pay",
  trial: { ...FAULT, fault: { ...FAULT.fault, id: "reply-lost" } },
  statuses: [500, 201],
  changes: twice(call("POST /charges at bank", { "body/amount": "70" })),
} as const;
const UNDONE = {
  route: "POST /events",
  changes: {
    once: [set("status", "open", "paid", "gifts"), row("receipts")],
    actual: [row("receipts"), row("receipts"), set("status", "open", "flagged", "gifts")],
  },
};

const titlesOf = (...routes: RouteSketch[]) => toldCauses(reportOfRoutes(routes)).map(({ title }) => title);

test("every view has the worst failure first, whatever was found first", () => {
  const report = reportOfRoutes([NOTE, TAG, CHARGE, MAIL, UNDONE, BALANCE]);
  const order = /topups: .*events: .*pay: .*tags: .*notes: .*invites: /s;
  expect(report.causes?.map(({ violation }) => violation.at(-1)).join("")).toBe("653214");
  for (const view of [briefReport(report, PLAIN), markdownReport(report), htmlReport(report, [])])
    expect(view).toMatch(order);
});

test("a second booking leads, and its mail is one more harm", () => {
  const changes = twice(call("POST /mails at mail"), row("bookings"));
  const [finding] = findingsOf(reportOfRoutes([{ route: "POST /bookings", ...RACE, changes }]));
  expect(finding?.headline).toContain("2 new rows in bookings");
  expect(finding?.details).toEqual(["Also wrong: 2 calls to POST /mails at mail, not 1"]);
});

test("the worst failure of a route is on its line", () => {
  const [{ text } = { text: "" }] = routeRows(reportOfRoutes([TAG, { ...BALANCE, route: TAG.route }]));
  expect(text).toContain("wallets.balance changed twice");
});

test.each([
  [BALANCE, "the user asked once, and wallets.balance changed twice in a race with its duplicate (60, not 30)"],
  [UNDONE, 'a change of gifts.status was undone after a repeat ("flagged", not "paid")'],
  [CHARGE, "the user was charged twice after a lost reply (2 calls to POST /charges at bank, not 1, amount 70)"],
  [
    { route: "POST /gift-cards", changes: twice(row("outbox"), row("audit_log"), row("gift_cards", { amount: "50" })) },
    "the user asked once, and the gift card was made twice after a repeat (2 new rows in gift_cards, not 1, amount 50)",
  ],
  [
    {
      route: "POST /orders",
      trial: otherUse("POST /orders", "as the user of GET /me"),
      end: { expects: [["POST /orders #1"]] },
    },
    "the second user got the first user's order, because both sent the same key",
  ],
])("the headline says what happened to a person: %#", (route, problem) => {
  expect(titlesOf(route)).toEqual([`${route.route}: ${problem}`]);
});

test("a price or a goal only describes a row, so a booked amount comes before it", () => {
  const keyless = { ...RACE, onceBy: {}, repeat: { effect: "refused", status: 409 } } as const;
  const product = { ...keyless, route: "POST /products", changes: twice(row("products", { price: "900" })) };
  const payment = { ...keyless, route: "POST /payments", changes: twice(row("payments", { amount: "12" })) };
  expect(titlesOf(product, payment).join()).toMatch(/^POST .payments/);
});

const lostUpdate = (route: string, readLine: number, writeLine: number): RouteSketch => {
  const [read, write] = [`select * from wallets where ${route.slice(6)} = ?`, "update wallets set balance = ?"];
  return {
    route,
    ...RACE,
    onceBy: {},
    repeat: { effect: "runs-again", status: 201 },
    changes: {
      once: [set("balance", "0", "30")],
      twice: [set("balance", "0", "60")],
      actual: [set("balance", "0", "30")],
    },
    statements: [
      [0, read, at(readLine)],
      [1, read, at(readLine)],
      [1, write, at(writeLine)],
      [0, write, at(writeLine)],
    ],
  };
};

test("two routes that lose an update at one line are one entry, with the read of each", () => {
  const report = reportOfRoutes([lostUpdate("POST /sales", 7, 40), lostUpdate("POST /menus", 9, 40)]);
  expect(briefReport(report, PLAIN)).toMatch(/also in +POST .menus \(app.js:9\)\n +code +app.js:7\n/);
  expect(report.causes).toHaveLength(1);
  expect(titlesOf(lostUpdate("POST /sales", 7, 40), lostUpdate("POST /menus", 9, 50))).toHaveLength(2);
});

const lostUpdates = (length: number) =>
  Array.from({ length }, (_, index) => lostUpdate(`POST /r${index}`, index + 1, 100 + index));

test("the three worst failures have their traces, and the last screen has a numbered line for each failure", () => {
  const brief = briefReport(reportOfRoutes(lostUpdates(4)), PLAIN);
  expect(brief.match(/reads without a lock/g)).toHaveLength(3);
  const list = brief.split("\n\n").at(-2)?.split("\n").slice(0, 4);
  expect(list).toEqual(
    [1, 2, 3, 4].map((at) => expect.stringMatching(`^✗ POST /r${at - 1}: .*app.js:${at} +\\[${at}]$`)),
  );
});

test("a run with 60 failures shortens a long trace, and shows each failed route and the question", () => {
  const [first, ...others] = lostUpdates(60) as [RouteSketch, ...RouteSketch[]];
  const writes = Array.from({ length: 90 }, (_, index): StatementSketch => [1, `update wallets set c${index} = ?`]);
  const given = reportOfRoutes([
    { ...first, statements: first.statements?.toSpliced(2, 0, ...writes) ?? [] },
    ...others,
  ]);
  const question = {
    name: "views",
    harms: ["twice" as const],
    message: "A log?",
    choices: [{ when: "if so", line: "x" }],
  };
  const brief = briefReport({ ...given, weakEvidence: [question] }, PLAIN);
  const [worst = ""] = brief.split(/\n(?=✗ POST .r1)/);
  expect(worst.split("\n").length).toBeLessThanOrEqual(36);
  expect(worst).toMatch(/reads without a lock.*\n {2}✗ +\d+ /s);
  expect(brief.match(/^ {2}✗ POST .r\d+ /gm)).toHaveLength(60);
  expect(brief).toMatch(/\[60]\nquestion: A log\? +\[61]\n {2}if so: x\n\n.*FAIL .* 60 failures, 1 question;/s);
});

test("a question about a failed route points to its failure", () => {
  const report = reportOfRoutes(lostUpdates(1));
  const briefWith = (name: string) =>
    briefReport({ ...report, weakEvidence: [{ name, harms: ["lost"], message: "May it?", choices: [] }] }, PLAIN);
  expect(briefWith("POST /r0")).toContain("note: question 2 may follow from failure 1, so repair that first");
  expect(briefWith("POST /other")).not.toContain("may follow");
});

test("a long trace shows about 30 steps around the harm, and the page has all", () => {
  const route = lostUpdate("POST /sales", 7, 40);
  const noise = Array.from({ length: 60 }, (_, index): StatementSketch => [0, `select c${index} from wallets_news`]);
  const writes = Array.from({ length: 60 }, (_, index): StatementSketch => [1, `insert into t${index} values (?)`]);
  const [reads, updates] = [route.statements?.slice(0, 2) ?? [], route.statements?.slice(2) ?? []];
  const report = reportOfRoutes([{ ...route, statements: [...noise, ...reads, ...writes, ...updates, ...noise] }]);
  const brief = briefReport(report, PLAIN);
  expect(brief.match(/^ {2}[ ✗] +\d+ {2}/gm)?.length).toBeLessThanOrEqual(31);
  expect(brief).toMatch(/app.js:7\n +\^ this reads without a lock.*✗ +\d+ +A1 +update wallets/s);
  expect(htmlReport(report, [])).toContain("c59");
});

test("a trace shows when the stored times were aged", () => {
  const end = { agedMs: 65_000, ageings: [{ at: 150, ms: 65_000 }] };
  const statements = [0, 1].map((request) => [request, "insert into notes values (?)"] as StatementSketch);
  expect(briefReport(reportOfRoutes([{ ...NOTE, end, statements }]), PLAIN)).toMatch(
    /into notes.*\n.* time +Idemproof makes the stored times 65 s older.*\n.*into notes/,
  );
});

test("a known failure with the former name of its route still matches, and covers no other route", () => {
  const known = [knownFileOf([reportOfRoutes([{ ...BALANCE, route: "POST /api/:id/topups" }])])];
  const renamed = { ...BALANCE, route: "POST /api/billing/topups" };
  const now = reportOfRoutes([{ ...renamed, alias: "POST /api/:id/topups" }]);
  expect(comparedWith(now, known)).toEqual({ result: "pass", new: [], fixed: [] });
  expect(comparedWith(reportOfRoutes([renamed]), known).result).toBe("fail");
  expect(knownFileOf([now]).failures.flatMap(Object.keys)).not.toContain("alias");
});

test("a refusal that hides its effect is the harm, and not the call", () => {
  const changes = { once: [call("POST /charges at bank")], actual: [call("POST /charges at bank")] };
  expect(titlesOf({ route: "POST /pay", ...RACE, statuses: [409, 409], changes })).toEqual([
    expect.stringContaining("the user got a refusal, but the request took effect in a race"),
  ]);
});

test("a step that a note names is not folded", () => {
  const statements: StatementSketch[] = [
    [0, "select 1 from tags for update", { transaction: 0, kind: "write", writes: [] }],
    [1, "select 1 from tags for update", { transaction: 1, kind: "write", writes: [], endedAt: 900_000 }],
    [0, "commit", { transaction: 0, kind: "commit", at: 800_000 }],
    [0, "insert into tags values (1)", { at: 1_000_000 }],
    [1, "insert into tags values (1)", { transaction: 1, at: 1_100_000 }],
    [1, "commit", { transaction: 1, kind: "commit", at: 1_200_000 }],
  ];
  const rows = toldCauses(reportOfRoutes([{ ...TAG, statements }]))[0]?.lead.trace?.rows ?? [];
  const waiting = rows.filter(({ isFolded, notes }) => !isFolded && notes?.some((note) => note.includes("only after")));
  expect(waiting.map(({ notes }) => rows[Number(notes?.at(-1)?.split(" ").at(-1)) - 1]?.isFolded)).toEqual([undefined]);
});
