import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { unlessUnmodelled } from "../../../model/judging/check.ts";
import type { Event } from "../../../model/run/event.ts";
import type { CallSite, Outbound, OutboundCall } from "../../../model/run/outbound.ts";
import { excerptsOf } from "../../report/failures/make-excerpt.ts";
import { watchedCalls } from "../../report/remarks/call-warnings.ts";
import { acknowledgedEffectExists } from "../invariants/acknowledged-effect-exists.ts";
import { invariants } from "../invariants/list.ts";
import { noEffectWithoutAcceptance } from "../invariants/no-effect-without-acceptance.ts";
import { oneDownstreamOperation } from "../invariants/one-downstream-operation.ts";
import { refusalIsTrue } from "../invariants/refusal-is-true.ts";
import { judge } from "../judge.ts";
import { reconcile } from "../reconciliation.ts";
import { undeclaredCallReasons } from "../undeclared-calls.ts";
import { callFindings } from "./call-findings.ts";
import { callQuestions } from "./call-questions.ts";
import { ledgerOf } from "./ledger.ts";
import { undecidedReasons } from "./questions.ts";

const CHARGE = { dependency: "stripe", route: "POST /v1/charges", noun: "charge" };
const MAIL = { dependency: "mail", route: "POST /send", noun: "call" };
const SEARCH = { route: "GET /v1/charges/search", result: "read" } as const;
const tie = { reference: "op", endpoint: "create", by: "name" } as const;

type Changes = Partial<OutboundCall>;
const charge = (ms: number, changes: Changes = {}): OutboundCall => ({
  ...CHARGE,
  at: ms * 1000,
  key: "k",
  result: "executed",
  tie,
  ...changes,
});
const mail = (ms: number, changes: Changes = {}): OutboundCall => charge(ms, { ...MAIL, key: null, ...changes });
const retried = (first = answer(201), second = answer(201)) =>
  new HistorySketch()
    .attempt({}, 0, 20, first)
    .attempt({}, 30, 50, second)
    .books([effect("op")]);

function judged(
  sketch: HistorySketch,
  calls: OutboundCall[],
  more: Partial<Outbound> & { atMostOnce?: true; mails?: number; sites?: CallSite[]; main?: CallSite } = {},
) {
  const { atMostOnce = false, mails = 1 } = more;
  const usual = { count: 1, isAwaited: true, isNamed: true };
  const footprints = {
    create: more.sites ?? [
      { ...CHARGE, ...usual },
      ...(calls.some(({ dependency }) => dependency === "mail") ? [{ ...MAIL, ...usual, count: mails }] : []),
    ],
  };
  const outbound = { calls, footprints, uncertain: [], called: ["stripe", "mail"], refusedHosts: [], ...more };
  const events = sketch.events().map((event): Event => {
    if (event.type !== "run") return event;
    const facts = { success: [201], invalidStatus: [400], answer: null, slowMs: null };
    const create = { ...facts, isDownstream: true, mainCall: { ...(more.main ?? CHARGE), isRequired: !more.main } };
    const dependencies = {
      stripe: { honoursKeys: true, atMostOnce: false, searchLagMs: 15 },
      mail: { honoursKeys: false, atMostOnce },
    };
    return { ...event, run: { ...event.run, dependencies, endpoints: { create } } };
  });
  const run = historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]);
  const [history] = run.scenarios;
  if (history === undefined) throw new Error("a sketch has one scenario");
  return {
    run,
    history,
    kinds: callFindings(history).findings.map(({ kind }) => kind),
    verdict: oneDownstreamOperation.check(history),
    warnings: watchedCalls(run).warnings.map(({ message }) => message),
    openHarms: watchedCalls(run).warnings.flatMap(({ harms = [] }) => harms),
  };
}

test.each<[string, OutboundCall[], string[]]>([
  ["one key", [charge(10), charge(40, { result: "replayed" })], []],
  ["two keys", [charge(10), charge(40, { key: "other" })], ["twice"]],
  ["no key", [charge(10, { key: null }), charge(40, { key: null })], ["twice"]],
  ["a new key after a failure", [charge(10, { result: "failed" }), charge(40, { key: "other" })], ["changed-key"]],
  ["a new key after a decline", [charge(10, { result: "declined" }), charge(40, { key: "other" })], []],
  [
    "a new key after a read",
    [charge(10, { result: "failed" }), charge(35, { result: "read", route: "GET /" }), charge(40, { key: "other" })],
    [],
  ],
  [
    "a new key after a search that cannot see the first call yet",
    [charge(10, { result: "failed" }), charge(20, SEARCH), charge(40, { key: "other" })],
    ["changed-key"],
  ],
  [
    "a new key after a later search",
    [charge(10, { result: "failed" }), charge(35, SEARCH), charge(40, { key: "other" })],
    [],
  ],
  [
    "a new key for a capture",
    [charge(10, { result: "failed", isGuarded: true }), charge(40, { key: "other", isGuarded: true })],
    [],
  ],
  [
    "a refund of the first charge",
    [
      charge(10, { id: "ch1" }),
      charge(15, { route: "POST /v1/refunds", id: "re1", undoes: "ch1" }),
      charge(40, { key: "other" }),
    ],
    [],
  ],
  ["the key of another operation", [charge(40, { result: "replayed", sharedWith: "other" })], ["shared-key"]],
])("a retry with %s", (_, calls, kinds) => {
  expect(judged(retried(lost), calls).kinds).toEqual(kinds);
});

test("a charge whose retries have another payload fails permanently", () => {
  const { verdict } = judged(retried(lost, answer(502)), [charge(10), charge(40, { result: "mismatch" })]);
  expect(verdict).toMatchObject({ violations: [{ harm: "fails-for-good" }] });
});

test("a capture whose retries are refused under new keys fails permanently", () => {
  const calls = [charge(10, { isGuarded: true }), charge(40, { isGuarded: true, key: "other", result: "refused" })];
  expect(judged(retried(lost, answer(502)), calls).verdict).toMatchObject({ violations: [{ harm: "fails-for-good" }] });
  expect(judged(retried(lost), calls).verdict.result).toBe("pass");
});

test("a refund of an amount fails permanently if the provider refuses each retry under a new key", () => {
  const calls = [charge(10), charge(40, { key: "other", result: "refused" })];
  expect(judged(retried(lost, answer(502)), calls).verdict).toMatchObject({ violations: [{ harm: "fails-for-good" }] });
  expect(judged(retried(lost), calls).verdict.result).toBe("pass");
  // The refused call may be the second of two that the operation makes.
  expect(
    judged(retried(lost, answer(502)), calls, { sites: [{ ...CHARGE, count: 2, isAwaited: true, isNamed: true }] })
      .kinds,
  ).toEqual([]);
});

test("a repeated mail fails, unless a fault-free operation sends as many", () => {
  expect(judged(retried(), [mail(10), mail(40)]).verdict).toMatchObject({ violations: [{ harm: "twice" }] });
  expect(judged(retried(), [mail(10), mail(11)], { mails: 2 }).verdict.result).toBe("pass");
});

const TWO = { count: 2, isAwaited: true, isNamed: true };

test("two charges of a fault-free operation are allowed only if they differ", () => {
  const calls = [charge(10), charge(11, { key: "other" })];
  expect(judged(retried(), calls, { sites: [{ ...CHARGE, ...TWO }] }).verdict.result).toBe("pass");
  expect(judged(retried(), calls, { sites: [{ ...CHARGE, ...TWO, repeats: 1 }] }).verdict).toMatchObject({
    violations: [{ harm: "twice", message: expect.stringContaining("repeats an identical charge") }],
  });
});

test("a double charge of the samples is no amount to expect, and stays open if no scenario repeats it", () => {
  const sites = [{ ...CHARGE, ...TWO, repeats: 1, total: { sum: 3998, currency: "usd", caller: "alice" } }];
  const once = judged(retried(), [charge(10, { amount: "1999 usd" })], { sites });
  expect(once).toMatchObject({ kinds: [], openHarms: ["twice"] });
  expect(ledgerOf(once.history).flatMap(({ harms }) => harms)).toEqual([]);
  const twice = judged(retried(), [charge(10), charge(11, { key: "other" })], { sites });
  expect(twice).toMatchObject({ kinds: ["twice"], openHarms: [] });
});

test("an identical second call to an unknown API is a question, and `atMostOnce` answers it", () => {
  const [calls, sites] = [[mail(10), mail(11)], [{ ...MAIL, ...TWO, repeats: 1 }]];
  expect(judged(retried(), calls, { sites })).toMatchObject({ kinds: [], openHarms: ["twice"] });
  expect(judged(retried(), calls, { sites, atMostOnce: true })).toMatchObject({ kinds: ["twice"], openHarms: [] });
  const { run, history } = judged(retried(), calls, { sites });
  expect(undecidedReasons({ ...run, run: { ...history.run, undecided: "inconclusive" } })).toEqual([
    expect.stringContaining("repeats an identical call"),
  ]);
});

test.each<[number, number, string[]]>([
  [1, 2, ["lost"]],
  [2, 2, []],
  [3, 2, ["twice"]],
  [3, 3, []],
])("%i untied charges of two acknowledged operations, with %i markers in all, leave open %j", (count, all, harms) => {
  const { tie: _, ...untied } = charge(10);
  const sketch = retried().attempt({ operation: "b", reference: "b", key: "b" }, 60, 70, answer(201));
  const calls = Array.from({ length: count }, (_, index) => ({ ...untied, key: `k${index}` }));
  expect(judged(sketch, calls, { markers: { create: all } }).openHarms).toEqual(harms);
});

test("after a fault a repeated mail is advice, unless the file demands at most once", () => {
  const killed = () => retried(lost).fault("kill-replica", { replica: 0 }, 15, 25);
  expect(judged(killed(), [mail(10), mail(40)])).toMatchObject({
    verdict: { result: "pass" },
    warnings: [expect.stringContaining("after a fault")],
  });
  expect(judged(killed(), [mail(10), mail(40)], { atMostOnce: true }).verdict.result).toBe("fail");
});

test("a call that is repeated after a fault is not told to ask the provider if it has asked", () => {
  const repairsOf = (calls: OutboundCall[]) => {
    const { run } = judged(retried(lost).fault("kill-replica", { replica: 0 }, 15, 25), calls, { atMostOnce: true });
    return reportOf(judge(run, invariants)).causes?.map(({ repair }) => repair);
  };
  const [first, again] = [charge(5), charge(45)];
  expect(repairsOf([charge(5), mail(10), mail(40)])).toEqual([undefined]);
  expect(repairsOf([first, charge(35, { ...SEARCH, key: null }), again, mail(48)])).not.toContain("ask-the-provider");
  expect(repairsOf([first, again, mail(48)])).toContain("ask-the-provider");
});

test("a fault before the first mail does not explain the second", () => {
  expect(judged(retried().fault("kill-replica", { replica: 0 }, 0, 5), [mail(10), mail(40)]).kinds).toEqual(["twice"]);
});

test("a charge of an operation that was refused permanently is found", () => {
  const { history } = judged(retried(answer(403), answer(403)).books([]), [charge(10)]);
  expect(noEffectWithoutAcceptance.check(history).result).toBe("fail");
});

const SEND = { ...MAIL, count: 1, isAwaited: true, isNamed: true };
const UNHEARD = mail(10, { cut: "after" });
const FAILED = mail(12, { route: "POST /other", result: "failed", cut: "before" });

test.each<[string, OutboundCall[], CallSite[], string]>([
  ["lost its reply", [UNHEARD], [SEND], "failed-for-good"],
  ["lost its reply, before an alert elsewhere", [UNHEARD, mail(12, { dependency: "chat" })], [SEND], "failed-for-good"],
  ["is required", [mail(10), FAILED], [{ ...SEND, isRequired: true }], "failed-for-good"],
  ["moved money", [mail(10, { noun: "transfer" })], [SEND], "failed-for-good"],
  ["came before a fault", [mail(10), FAILED], [SEND], "undecided"],
  ["is optional", [UNHEARD], [{ ...SEND, isRequired: false }], "resolved-unknown"],
  ["may be cancelled", [UNHEARD, mail(12, { route: "POST /cancel" })], [SEND], "resolved-unknown"],
  ["prepares a payment", [UNHEARD], [SEND, { ...SEND, ...CHARGE }], "resolved-unknown"],
  ["met no fault", [mail(10)], [SEND], "resolved-unknown"],
  ["reports the failure", [mail(10, { likeness: "sorry" }), FAILED], [{ ...SEND, payloads: { thanks: 1 } }], "refused"],
  ["was not executed", [mail(10, { result: "failed", cut: "before" })], [SEND], "refused"],
])("a refusal is judged with a call that %s", (_, calls, sites, expected) => {
  const { history, run } = judged(new HistorySketch().attempt({}, 0, 20, answer(402)).books([]), calls, { sites });
  const verdict = refusalIsTrue.check(history);
  expect(reconcile(history, verdict.result === "fail" ? verdict.violations : []).counts).toMatchObject({
    [expected]: 1,
  });
  expect(callQuestions(run)).toHaveLength(expected === "undecided" ? 1 : 0);
});

test("a success without a charge is lost, but a call without a tie accuses no operation and is reported", () => {
  expect(acknowledgedEffectExists.check(judged(retried(), []).history).result).toBe("fail");
  const { tie: _, ...untied } = charge(10);
  const { history, warnings } = judged(retried(), [untied], { uncertain: ["op"] });
  expect([acknowledgedEffectExists.check(history).result, warnings]).toEqual([
    "pass",
    [expect.stringContaining("could not be matched")],
  ]);
});

test("a write of an operation to an undeclared route prevents a pass, and names the line to add", () => {
  const { run } = judged(retried(), [mail(10, { result: "undeclared" })]);
  expect(undeclaredCallReasons(run)).toEqual([expect.stringContaining("dependencies.mail.respond.POST /send:")]);
});

test("a read with a parameter that is not modelled prevents a pass, and is not blamed on the service", () => {
  const { run, warnings } = judged(retried(), [
    charge(10),
    charge(11, { noun: "read", result: "undeclared", parameter: "x" }),
  ]);
  expect(undeclaredCallReasons(run)).toEqual([expect.stringContaining('stripe.ignoredParameters: ["x"]')]);
  expect(warnings).toEqual([expect.stringContaining("not to blame")]);
});

test("a violation that may follow from a parameter that is not modelled is inconclusive", () => {
  const twice = [charge(10), charge(40, { key: "other" })];
  const resultOf = (calls: OutboundCall[]) => {
    const { history, verdict } = judged(retried(), calls);
    return unlessUnmodelled(history, verdict).result;
  };
  const refused = charge(35, { noun: "read", result: "undeclared", parameter: "x" });
  expect([resultOf(twice), resultOf([...twice, refused])]).toEqual(["fail", "inconclusive"]);
});

const TRANSFER = { ...CHARGE, route: "POST /v1/transfers", noun: "transfer" };

test.each<[Partial<CallSite>, OutboundCall["result"], string, string[]]>([
  [{ ...MAIL, isRequired: true }, "failed", "fail", []],
  [{ ...MAIL, isRequired: true }, "executed", "pass", []],
  [MAIL, "failed", "pass", ["lost"]],
  [{ isRequired: true }, "declined", "fail", []],
  [{}, "failed", "pass", ["lost"]],
  [{}, "executed", "pass", []],
  [{ isRequired: false }, "failed", "pass", []],
])("a success whose second call %j has %s gets a %s, and leaves open %j", (changes, result, verdict, harms) => {
  const usual = { count: 1, isAwaited: true, isNamed: true };
  const site = { ...TRANSFER, ...usual, ...changes };
  const second = charge(11, { dependency: site.dependency, route: site.route, noun: site.noun, key: "other", result });
  const { history, openHarms } = judged(retried(), [charge(10), second], { sites: [{ ...CHARGE, ...usual }, site] });
  expect([acknowledgedEffectExists.check(history).result, openHarms]).toEqual([verdict, harms]);
});

test.each<[Changes, boolean]>([
  [{ isUnmarked: true }, false],
  [{}, true],
])("a charge %o for the other payload of a key leaves the key unresolved: %s", (changes, isUnresolved) => {
  const sketch = retried()
    .contract({ fingerprint: "none" })
    .attempt({ operation: "other", payload: { kind: "other" } }, 0, 20);
  const { history } = judged(sketch, [charge(10, { tie: { ...tie, reference: "other" }, ...changes })]);
  expect(reconcile(history, []).unresolved.length > 0).toBe(isUnresolved);
});

test.each([
  [["one", "other"], "stable-provider-key"],
  [[], "no-call-on-replay"],
])("a retry that calls again, with the undeclared keys %j, gets the repair %s", (keys, repair) => {
  const mails = [10, 40].map((ms, index) => mail(ms, keys[index] ? { undeclaredKey: keys[index] } : {}));
  const report = reportOf(judge(judged(retried(), [charge(10), ...mails]).run, invariants));
  expect(report.causes).toMatchObject([{ harm: "twice", repair }]);
});

test("a second Checkout Session is a duplicate, and is not called a charge", () => {
  const session = { ...CHARGE, route: "POST /v1/checkout/sessions", noun: "Checkout Session" };
  const main = { ...session, count: 1, isAwaited: true, isNamed: true };
  const calls = [charge(10, session), charge(40, { ...session, key: "other" })];
  const judgement = judge(judged(retried(), calls, { sites: [main], main }).run, invariants);
  const report = reportOf(judgement);
  expect(report.causes).toMatchObject([{ harm: "twice", repair: "stable-provider-key" }]);
  expect(excerptsOf(judgement, report)).toMatchObject([{ route: { noun: "Checkout Session", effects: 2 } }]);
  expect(JSON.stringify([report.causes, report.invariants])).not.toMatch(/charged|\d charge/);
});

test.each([
  [20, 0],
  [200, 1],
])("%i mails that no sample and no operation explains raise %i questions", (count, questions) => {
  const mails = Array.from(
    { length: count },
    (_, at): OutboundCall => ({ ...MAIL, at, key: null, result: "executed" }),
  );
  const { run } = judged(retried(), mails, { sites: [], markers: { create: 1 } });
  expect(callQuestions(run)).toHaveLength(questions);
});

test("the question about a flood of mails offers a marker in each steady text of the request", () => {
  const sketch = new HistorySketch();
  for (const [index, one] of ["a", "b"].entries()) {
    const body = JSON.stringify({ slug: `sale ${one}`, currency: "usd", mail: { subject: "Winter sale" } });
    sketch.attempt({ operation: one, reference: one, key: one, body }, index * 100, index * 100 + 20, answer(201));
  }
  const flood = { ...MAIL, noun: "mail", key: null, result: "executed" } as const;
  const mails = Array.from({ length: 200 }, (_, at) => ({ ...flood, at }));
  const [question] = callQuestions(judged(sketch, mails, { sites: [], markers: { create: 2 } }).run);
  expect(question?.message).toContain("found 200 calls, after only 2 operations");
  expect(question?.choices.map(({ line }) => line)).toEqual([
    'operations.create.request.body.mail.subject: "Winter sale ${operation}"',
  ]);
});

test.each<[string, OutboundCall]>([
  ["failed", charge(35, { result: "read", route: "GET /", cut: "before" })],
  ["went to another dependency", mail(35, { result: "read", route: "GET /" })],
  ["came before the first call", charge(5, { result: "read", route: "GET /" })],
])("a read that %s does not allow a new provider key", (_, read) => {
  const calls = [charge(10, { result: "failed" }), read, charge(40, { key: "other" })];
  calls.sort((one, other) => one.at - other.at);
  expect(judged(retried(), calls).kinds).toEqual(["changed-key"]);
});
