/**
 * For each rule that tolerates a difference, tests one trial that the rule accepts,
 * and similar trials that no rule may accept.
 */

import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, REFUSES, row, set } from "../../dev/testing/trial-sketch.ts";
import { NEW_KEY } from "../../model/run/key-use.ts";
import { NO_EVIDENCE, type RoleEvidence } from "../../model/run/role-evidence.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess, levelOf } from "./assessment.ts";
import { POLICY } from "./policy.ts";
import { routeQuestions } from "./repeat-question.ts";
import { RESPONSE_POLICY } from "./response-policy.ts";
import { routeJudge } from "./route-judge.ts";

type Changes = readonly StateChange[];
type Case = readonly [RouteGroup, RouteTrial];

const seen = (more: Partial<RoleEvidence> = {}) => ({
  evidence: { ...NO_EVIDENCE, ...more },
});
const order = (cells = {}) => row("orders", { total: "30", ...cells });
const mail = (): StateChange => ({ place: "POST /mails at mail", kind: "call", cells: {} });
const expiring = (cells = {}): StateChange => ({ ...row("redis:a:*", cells), expires: true });
const entries = (...amounts: number[]) => amounts.map((amount) => row("entries", { amount: String(amount) }));
const seat = (buyer: string, status: string) => row("seats", { buyer, status, price: "30" });
const keyless = (once: Changes, facts: Partial<RouteFacts> = {}) =>
  group({ A201: once, "A201 A409": once }, { ...seen(), ...REFUSES, ...facts });
const keyed = (once: Changes, facts: Partial<RouteFacts> = {}) => keyless(once, { ...KEYED, ...facts });
const ruled = (route: RouteGroup, rules: object) => ({ ...route, rules: { ...route.rules, ...rules } });
const REPEATED = { repeat: { member: "A", status: 201, reading: "success" } };
const retried = (changes: Changes, end = {}) => played("A500 A201", changes, FAULT, { ...REPEATED, ...end });
const repeated = (changes: Changes, told = "A201 A201") => played(told, changes, { kind: "repeat" }, REPEATED);
const on = (route: RouteGroup, ...trials: RouteTrial[]) => trials.map((trial): Case => [route, trial]);
const under = (trial: RouteTrial, ...routes: RouteGroup[]) => routes.map((route): Case => [route, trial]);

/** Builds a case with reordered events. The arguments are the changes of A alone, of B alone, of A then B, and of B then A. */
function reordered(first: Changes, second: Changes, both: Changes, actual: Changes, rules = {}): Case {
  const route = group(
    { A200: first, B200: second, "A200 B200": both },
    { ...seen(), onceBy: { A: "event", B: "event" } },
  );
  return [ruled(route, rules), played("B200 A200", actual, { kind: "order" }, { expects: [["A", "B"]] })];
}

const [paid, refunded] = [set("status", "open", "paid"), set("status", "open", "refunded")];
const [ann, bob] = [seat("ann", "sold"), seat("bob", "sold")];
const credit = (now: number) => [set("balance", "0", String(now))];
const removed: Changes = [{ place: "files", kind: "delete", row: "1", cells: {} }];
const deletes = (route: string): Case => [
  group({ "A200 B404": removed, "B200 A404": removed }, { ...REFUSES, route }),
  played("A200 B200", removed, { sent: [route, `${route} as another user`] }),
];
const account = () => row("users", { password: "[hash]" });
const installer = (route: string) =>
  group({ "A201 B409": [account()], A201: [account()] }, { ...seen(), ...REFUSES, route });
const snapshot = (logs?: string[]) => ({ snapshot: { name: "smoke.routes.yaml", ...(logs && { logs }) } });

/** The cases by rule id. The rule must accept the first case of its list, and no other case may pass. */
const CASES: Record<string, readonly Case[]> = {
  "independent-events": [
    reordered([ann], [bob], [ann, seat("bob", "waiting")], [bob, seat("ann", "waiting")], { count: ["seats"] }),
    reordered([ann], [bob], [ann, bob], [bob]),
    reordered([ann], [bob], [ann, bob], [bob, ann, { ...ann }]),
    reordered([paid], [refunded], [refunded], [paid]),
    reordered(credit(30), credit(50), credit(80), credit(50)),
    reordered(credit(30), credit(50), credit(80), credit(110)),
    reordered(credit(30), credit(50), credit(80), credit(30)),
  ],
  "other-order": [
    reordered([paid, mail()], [refunded], [refunded, mail()], [refunded]),
    reordered([paid, mail()], [refunded], [refunded, mail()], [refunded], { count: [mail().place] }),
    reordered([paid, order()], [refunded], [refunded, order()], [refunded]),
    reordered([order()], [], [order(), row("refunds")], [order()]),
    reordered([order()], [row("notes")], [order(), row("notes"), row("refunds")], [order(), row("notes")]),
  ],
  sometimes: on(
    ruled(keyed([paid, order()]), { sometimes: ["orders"] }),
    repeated([paid]),
    repeated([paid, order(), order()]),
  ),
  "retry-mark": on(
    keyed([order(), row("t", { n: "1" })], seen({ polled: ["t"] })),
    retried([order(), row("t", { n: "2" })]),
    retried([order(), row("t", { n: "60" })]),
  ),
  "key-record": on(
    keyed([order(), row("t")], seen({ holdsKey: ["t"], keyRecords: ["t"] })),
    retried([order()]),
    retried([order(), row("t"), row("t")]),
    played("A500 A201", [order()], FAULT),
  ),
  cache: under(
    retried([order()]),
    keyed([order(), expiring()], seen({ caches: ["redis:a:*"] })),
    keyed([order(), expiring()]),
    keyed([order(), row("t")], seen({ caches: ["t"] })),
  ),
  lock: on(
    keyed([order()]),
    retried([order(), expiring()]),
    retried([order(), expiring({ held: "40" })]),
    repeated([order(), expiring()]),
  ),
  "request-log": on(
    keyed([order()], { ofEachRequest: ["t"] }),
    repeated([order(), row("t")]),
    repeated([order(), row("t", { fee: "40" })]),
  ),
  log: under(
    retried([order()]),
    keyless([order(), row("t")], snapshot(["t"])),
    keyed([order(), row("t")], snapshot(["t"])),
    keyless([order(), row("t", { fee: "40" })], snapshot(["t"])),
  ),
  "failed-try": on(
    keyed([order()]),
    retried([order(), order({ status: "failed" })]),
    retried([order(), order({ receipt: "skipped" })]),
    repeated([order(), order({ status: "failed" })]),
    repeated([order(), row("tickets", { mail: "skipped" })]),
    repeated([order(), order({ status: "duplicate" })], "A201 A409"),
  ),
  reversed: on(
    keyed(entries(-30)),
    retried(entries(-30, 30, -30)),
    retried(entries(-30, 29, -30)),
    repeated(entries(-30, 30, -30)),
  ),
  "call-without-key": on(
    keyed([order(), mail()], { faultMay: { [mail().place]: "repeat" } }),
    retried([order(), mail(), mail()]),
    repeated([order(), mail(), mail()]),
    retried([order()]),
  ),
  "paused-before-call": on(
    keyed([order(), mail()], { keylessCalls: { [mail().place]: {} } }),
    retried([order(), mail(), mail()], { callsAfterPause: [mail().place] }),
    retried([order(), order(), mail(), mail()], { callsAfterPause: [mail().place] }),
    retried([order(), mail(), mail()]),
  ),
  healed: on(keyed([order(), paid]), retried([order()], { healedBy: "B" }), retried([order()])),
  "no-logs-line": under(
    played("A201", [order()], FAULT),
    keyless([order(), row("t")], snapshot()),
    keyless([order(), row("t")], snapshot([])),
    keyless([order(), row("t", { fee: "40" })], snapshot()),
  ),
  "key-in-field": under(
    played("A201 B201", [order()], { kind: "variation" }, { expects: [["A"]] }),
    keyed([order()], { onceBy: { A: "field" } }),
    keyed([order()], { onceBy: { A: "field" }, isPlainKey: true }),
  ),
  "true-refusal": [
    ...on(
      keyed([order()]),
      ...["A402 A402", "A500 A409", "A500 A500"].map((told) => played(told, [order({ status: "failed" })], FAULT)),
    ),
    ...under(played("A500 A400", [], FAULT), keyed([order()])),
  ],
  "healed-refusal": on(
    keyed([order()]),
    played("A500 A409", [], FAULT, { healedBy: "B" }),
    played("A500 A409", [], FAULT),
  ),
  "two-deletes": [deletes("DELETE /files/:id"), deletes("POST /codes/redeem")],
  "server-error": on(keyed([order()]), played("A201 A500", [order()]), repeated([order()], "A201 A500")),
  "asked-route": under(
    played("A201 B201", [account(), account()]),
    installer("POST /setup"),
    installer("POST /signup"),
  ),
};

const NOTES = [...POLICY, ...RESPONSE_POLICY].flatMap(({ id, level }) => (level === "note" ? id : []));

test.each(NOTES)("the rule %s excuses its case, and no near miss passes", (id) => {
  const [excused, ...misses] = (CASES[id] ?? []).map(([route, trial]) => assess(route, trial));
  expect([...(excused?.differences ?? []), excused?.response].map((one) => one?.rule)).toContain(id);
  expect(misses.length).toBeGreaterThan(0);
  expect(misses.map((one) => one && levelOf(one))).toEqual(misses.map(() => expect.stringMatching(/failure|question/)));
});

test("a replay with another amount is a question, and fails with the answer once", () => {
  const withAmounts = (trial: RouteTrial, ...amounts: string[]): RouteTrial => {
    const responses = trial.end.responses.map((one, at) => ({ ...one, amounts: { "/total": amounts[at] ?? "a" } }));
    return { ...trial, end: { ...trial.end, responses } };
  };
  const levelWith = (replayed: string, facts = {}) => {
    const route = keyed([order()], facts);
    const assessment = assess(
      { ...route, trials: route.trials.map((one) => withAmounts(one)) },
      withAmounts(repeated([order()]), "a", replayed),
    );
    return assessment && levelOf(assessment);
  };
  expect([levelWith("a"), levelWith("b"), levelWith("b", { answer: "once" })]).toEqual([
    "right",
    "question",
    "failure",
  ]);
});

test("a repeat that deletes a row is a question, also if the first request has made that row", () => {
  const asked = (once: Changes, twice: Changes) =>
    routeQuestions(group({ A200: once, "A200 A200": twice }, seen())).length;
  expect([
    asked([paid], [paid, ...removed]),
    asked([row("likes")], []),
    asked([row("likes")], [row("likes"), row("likes")]),
  ]).toEqual([1, 1, 0]);
});

test("a repeat with an old key may renew its claim, unless that row is its only write", () => {
  const old = played("A201", [expiring()], { kind: "repeat" }, { expects: [[]], identity: { family: "retention" } });
  const actual = [[expiring(), order()], [expiring()]].map((once) =>
    assess(keyed(once, seen({ holdsKey: ["redis:a:*"] })), old),
  );
  expect(actual.map((one) => one && levelOf(one))).toEqual(["note", "failure"]);
});

test("a lost mail is a question after a success, and a failure if the request has failed for it", () => {
  const route = keyless([order(), mail()], { faultMay: { [mail().place]: "repeat" } });
  const fault = { id: "call-failed", member: "A", place: mail().place } as const;
  const actual = ["A201", "A500 A409"].map((told) => assess(route, played(told, [order()], { kind: "fault", fault })));
  expect(actual.map((one) => one && levelOf(one))).toEqual(["question", "failure"]);
});

test("a request that stores only its new key has not run again, but a second record of one key is an effect", () => {
  const key = () => row("t1", { key: "<new id>", "response/balance": "1000" });
  const route = keyed([paid, key()], seen({ holdsKey: ["t1"], keyRecords: ["t1"] }));
  const runsAgain = (second: string, ...more: Changes) =>
    routeJudge.runsAgain(route, played("A201 A201", [paid, key(), key(), ...more], { sent: ["A", second] }));
  expect([runsAgain(`A ${NEW_KEY}`), runsAgain(`A ${NEW_KEY}`, order()), runsAgain("A")]).toEqual([false, true, true]);
});
