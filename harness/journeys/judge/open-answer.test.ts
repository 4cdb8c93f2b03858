import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, row, set } from "../../dev/testing/trial-sketch.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess } from "./assessment.ts";
import { notedDefects, writesBySite } from "./route-defects.ts";
import { reviewTrial } from "./route-judge.ts";
import { factsOfFailure } from "./route-violation.ts";
import { trialResults } from "./trial-results.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

const refund = (status = "done"): StateChange[] => [
  row("refunds", { amount: "2500", status }),
  { place: "POST /refunds at bank", kind: "call", cells: { "body/amount": "2500" } },
];
const CLEAN = { A200: refund(), "A200 A200": [...refund(), ...refund()] };
const OPEN = group(CLEAN);
const ONCE = group(CLEAN, { answer: "once", onceBy: { A: "owner" } });
const ALLOWED = group(CLEAN, { answer: "allowed" });
const MERGED = played("A200 A200", refund());

const levelsOf = (trial: RouteTrial) => [OPEN, ONCE, ALLOWED].map((one) => reviewTrial(one, trial).level);

function failureOf(route: RouteGroup, trial: RouteTrial) {
  const assessment = assess(route, trial);
  return assessment && { got: factsOfFailure(route, trial, assessment).got, wrong: wrongPlacesOf(assessment) };
}

test("what only one answer forbids fails only after that answer", () => {
  expect(levelsOf(MERGED)).toEqual(["right", "right", "failure"]);
  expect(levelsOf(played("A200 A200", CLEAN["A200 A200"]))).toEqual(["right", "failure", "right"]);
});

test("what each answer forbids fails with its worse harm, and keeps its name for known failures", () => {
  const trial = played("A500 A200", [...refund("pending"), ...refund()], FAULT);
  expect(levelsOf(trial)).toEqual(["failure", "failure", "failure"]);
  expect(failureOf(OPEN, trial)).toEqual({
    got: "the number of calls to POST /refunds at bank is 2",
    wrong: ["refunds: missing"],
  });
  expect(failureOf(ALLOWED, trial)).toEqual({ got: 'refunds.status is "pending"', wrong: ["refunds: missing"] });
});

test("a lost update fails while the question is open", () => {
  const debit = (now: string) => [set("balance", "100", now)];
  const wallet = group({ A200: debit("70"), "A200 A200": debit("40") });
  expect(reviewTrial(wallet, played("A200 A200", debit("70"))).level).toBe("failure");
});

test("a route that gets no question has no second answer", () => {
  const notes = group({ A200: [row("notes")], "A200 A200": [row("notes"), row("notes")] });
  expect(reviewTrial(notes, played("A200 A200", [row("notes")])).level).toBe("failure");
});

test("a second call after a fault fails only after an answer, unless it is a payment or one too many", () => {
  const call = (): StateChange => ({ place: "POST /labels at carrier", kind: "call", cells: {} });
  const clean = { A200: [row("parcels"), call()], "A200 A200": [row("parcels"), call(), row("parcels"), call()] };
  const retried = (changes: readonly StateChange[]) => played("A500 A200", changes, FAULT);
  const [open, once] = [group(clean), group(clean, { answer: "once", onceBy: { A: "owner" } })];
  const second = retried([...clean.A200, call()]);
  expect([open, once].map((one) => reviewTrial(one, second).level)).toEqual(["note", "failure"]);
  expect(trialResults(group(clean, {}, [second]))[0]?.[1].state).toBe("limit");
  expect(reviewTrial(open, retried([...clean.A200, call(), call()])).level).toBe("failure");
  expect(reviewTrial(OPEN, retried([...refund(), ...refund().slice(1)])).level).toBe("failure");
});

test("a retry that doubles a row is not described by the call that its failed try never made", () => {
  const sms = (): StateChange => ({ place: "POST /messages at sms", kind: "call", cells: {} });
  const rows = () => [row("orders"), row("parcels")];
  const route = group({ A200: [...rows(), sms()], "A200 A200": [...rows(), sms(), ...rows(), sms()] });
  const trial = played("A500 A200", [...rows(), ...rows(), sms()], FAULT);
  expect(failureOf(route, trial)).toEqual({
    got: "the number of new rows in orders is 2",
    wrong: ["POST /messages at sms: missing"],
  });
});

test("the reason of a cell names mails, and not the SMTP command", () => {
  const mail = (): StateChange => ({ place: "DATA at smtp", kind: "call", cells: {} });
  const clean = { A200: [row("invitations"), mail()], "A200 A200": [row("invitations"), mail()] };
  const lost = played("A500 A200", [row("invitations")], FAULT, { isSecondPlay: true });
  const route = group(clean, { ...KEYED, faultMay: { "DATA at smtp": "repeat" } }, [lost]);
  expect(trialResults(route)[0]?.[1]).toMatchObject({
    reason: "a question about mails via smtp is open",
  });
});

test("the self-check adds no question about a missing row that the answer `once` would allow", () => {
  const item = () => row("items", { amount: "30" });
  const clean = { A200: [item()], "A200 A200": [item(), item()] };
  const excusesIn = (route: RouteGroup) =>
    writesBySite(route).map((write) => notedDefects(route, played("A200 A200", clean["A200 A200"]), write));
  expect(excusesIn(group(clean))).toEqual([{ missing: "it depends on the answer `once` or `allowed`" }]);
  expect(excusesIn(group(clean, { answer: "allowed" }))).toEqual([{}]);
});

test("lost rows come before the other text that a call has sent", () => {
  const sms = (text: string): StateChange => ({ place: "POST /messages at sms", kind: "call", cells: { text } });
  const [thanks, again] = [sms("[hash 1]"), sms("[hash 2]")];
  const route = group({ A200: [row("orders"), thanks], "A200 A200": [row("orders"), thanks, again] });
  expect(failureOf(route, played("A200 A200", [again, { ...again }]))?.got).toBe(
    "the number of new rows in orders is 0",
  );
});
