import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { FAULT, group, row } from "../../dev/testing/trial-sketch.ts";
import { faultInWords } from "../../model/run/handler-words.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import type { HandlerFault } from "../../model/run/trial-plan.ts";
import { knownFileOf } from "../../report/known.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { routeQuestions } from "../judge/repeat-question.ts";

const MAIL: StateChange = { place: "DATA at smtp", kind: "call", cells: {} };
const journal = (pid: string) => row("journal", { backend_pid: pid });
const twice = (change: StateChange) => ({ once: [change], actual: [change, { ...change }] });
const reportOf = (route: Partial<RouteSketch>) => reportOfRoutes([{ route: "POST /orders", ...route }]);
const failureOf = (route: Partial<RouteSketch>) => toldCauses(reportOf(route))[0]?.lead.route;

test.each([
  [twice(MAIL), "a mail was sent twice after a repeat (2 mails via smtp, not 1)"],
  [{ once: [MAIL], actual: [] }, "a mail was not sent"],
  [
    { once: [], actual: [{ ...MAIL, place: "POST /payouts at bank", cells: { "body/amount": "70" } }] },
    "bank got an unexpected call",
  ],
  [twice(row("public.Order")), "the order was made twice"],
  [twice(row("ba_jwks")), "a row in ba_jwks was made twice"],
  [twice(row("orders", { resource_id: "-45" })), "(2 new rows in orders, not 1)"],
  [{ once: [journal("22670")], actual: [journal("22221"), journal("22222")] }, "(2 new rows in journal, not 1)"],
])("a headline names the thing: %#", (changes, text) => {
  expect(failureOf({ changes })?.problem).toContain(text);
});

test("a known failure keeps the stored name of a mail", () => {
  expect(knownFileOf([reportOf({ changes: twice(MAIL) })]).failures).toMatchObject([{ place: MAIL.place }]);
});

test("a missing row is not blamed on the successful request if another one was refused", () => {
  const once = [row("orders", { amount: "50" }), row("orders", { amount: "70" })];
  const problemWith = (actual: StateChange[]) =>
    failureOf({ trial: { kind: "interleaving" }, statuses: [201, 409], changes: { once, actual } })?.problem;
  expect(problemWith(once.slice(1))).toMatch(/^orders lacks one row /);
  expect(problemWith([])).toMatch(/^the user got a success, but the order was not stored /);
});

test.each([
  [twice(MAIL), "mail via smtp"],
  [twice(row("notification", { resource_id: "-45" })), "row in notification"],
  [twice(row("orders_aud", { revtype: "1" })), "row in orders_aud"],
  [twice(row("fees", { resource_id: "-45", sum: "30" })), "row in fees, with the sum 30"],
  [{ once: [journal("22670")], actual: [journal("22221"), journal("22222")] }, "row in journal"],
])("a question names the second effect, and quotes no id or code as its amount: %#", ({ once, actual }, thing) => {
  expect(routeQuestions(group({ A201: once, "A201 A201": actual }))).toMatchObject([
    { message: `a repeat of A runs again: there is one more ${thing}. Is that a bug?` },
  ]);
});

test.each<[HandlerFault, string]>([
  [{ id: "write-refused", at: { kind: "write", place: "`create or`", isLate: true } }, "background CREATE statement"],
  [{ id: "write-refused", at: { kind: "read", place: "`select now()`" } }, "read of `select now()`"],
  [{ id: "call-failed", at: { kind: "call", place: MAIL.place } }, "mail via smtp"],
])("a trigger names the step that fails: %#", (fault, step) => {
  const words = `POST /orders with ${faultInWords(fault)}`;
  const plan = { kind: "fault", words, steps: [{ do: "fail", member: "POST /orders", fault }] } as const;
  const failure = failureOf({ rows: 2, statuses: [500, 201], trial: { ...FAULT, words, plan } });
  expect(failure).toMatchObject({ trial: words, trigger: `POST /orders: its ${step} fails` });
});
