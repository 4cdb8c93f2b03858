/** What a client may hear about one operation. Each mistake has a correct twin that differs in one fact. */
import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, row, set } from "../../../dev/testing/trial-sketch.ts";
import type { ReadResponse, RouteFacts } from "../../../model/run/route-facts.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { assess, levelOf } from "../assessment.ts";
import { weighedTrials } from "../weighed-trials.ts";

const charge = (place = "POST /charges at bank"): StateChange => ({
  place,
  kind: "call",
  cells: { "body/amount": "1999" },
});
const payment = (cells = {}) => row("payments", { amount: "1999", status: "paid", ...cells });
const WORK = [payment(), charge()];

const ok = (more = {}): ReadResponse => ({
  member: "A",
  status: 201,
  reading: "success",
  ids: { "/id": "a" },
  ...more,
});
const no = (status: number, signal: ReadResponse["signal"] = "final", more = {}): ReadResponse => ({
  member: "A",
  status,
  reading: signal === "wait" ? "unknown" : "refusal",
  signal,
  wording: "no",
  ...more,
});
const inTurn = (all: readonly ReadResponse[]) => all.map((one, follows) => ({ follows, ...one }));

interface Sketch {
  once?: StateChange[];
  changes?: StateChange[];
  replay?: ReadResponse;
  trial?: object;
  end?: object;
  facts?: Partial<RouteFacts>;
}

/** The level of the trial, and the kind of its wrong response. */
function verdictOf(
  responses: ReadResponse[],
  { once = WORK, changes = once, replay = ok(), trial, end, facts }: Sketch = {},
) {
  const twice = played("A201 A201", once, { kind: "clean" }, { responses: inTurn([ok(), replay]) });
  const known = { results: [{ field: "/id", idIn: "payments" }], callRules: { optional: [], required: [] } };
  const route = group({ A201: once }, { ...KEYED, ...known, ...facts }, [twice]);
  const assessment = assess(route, played("A201 A201", changes, trial, { responses: inTurn(responses), ...end }));
  return [assessment && levelOf(assessment), assessment?.response?.kind].filter(Boolean).join(" ");
}

test("the final retry must not be refused, unless the clean repeat gets the same status", () => {
  const end = { repeat: no(422, "key", { follows: 1 }) };
  expect(verdictOf([ok()], { end })).toBe("failure refused-after-success");
  expect(verdictOf([ok()], { end, replay: no(409, "conflict") })).toBe("failure refused-after-success");
  expect(verdictOf([ok()], { end, replay: no(422, "key") })).toBe("right");
});

test.each([
  ["another status", ok({ status: 200 })],
  ["a conflict", no(409, "conflict")],
  ["a short note", ok({ status: 200, ids: {} })],
  ["no content", ok({ status: 204, ids: {}, isEmpty: true })],
  ["a trace id of its own", ok({ ids: { "/id": "a", "/debug_id": "b" } })],
])("a route may replay with %s", (_, replay) => {
  expect(verdictOf([ok(), replay], { replay })).toBe("right");
});

test("a replay may show that its object has failed since, but must not lose the object", () => {
  expect(verdictOf([ok(), ok({ status: 200, reading: "refusal" })])).toBe("right");
  expect(verdictOf([ok(), ok({ status: 200, reading: "refusal", ids: {} })])).toBe("failure refused-after-success");
});

test("a replay must keep its body and its id, even if the clean repeat loses them too", () => {
  const [empty, other] = [ok({ ids: {}, isEmpty: true }), ok({ ids: { "/id": "b" } })];
  expect(verdictOf([ok(), empty], { replay: empty })).toBe("failure other-body");
  expect(verdictOf([ok(), other], { replay: other })).toBe("failure several-results");
});

test("a success must name a stored row", () => {
  expect(verdictOf([ok({ unstored: ["/id"] })], { trial: FAULT })).toBe("failure response-without-its-effect");
});

test("a duplicate in flight may get a conflict, and no final refusal", () => {
  const beside = (refusal: ReadResponse) => verdictOf([refusal, ok({ follows: 0 })]);
  expect([no(402), no(409, "conflict"), no(400, "key")].map(beside)).toEqual([
    "failure refused-after-success",
    "right",
    "right",
  ]);
});

test("a finished request may be in progress for a while, and not for ever", () => {
  const replay = no(409, "wait");
  expect(verdictOf([ok(), replay], { replay })).toBe("right");
  expect(verdictOf([ok(), replay], { replay, end: { unresolved: ["A"] } })).toBe("failure no-final-response");
});

test("a late repeat may find its object gone, and must not get another refusal", () => {
  const late = { changes: [], end: { earlier: [ok()], expects: [[]] } };
  expect([no(404), no(401), no(402)].map((one) => verdictOf([one], late))).toEqual([
    "right",
    "right",
    "failure refused-after-success",
  ]);
});

test("no money stays after a final refusal, even if another retry would finish the work", () => {
  const after = (afterRefusal: StateChange[]) => verdictOf([no(402), ok()], { trial: FAULT, end: { afterRefusal } });
  expect(after([charge()])).toBe("failure effect-of-refused-request");
  expect(after([payment({ status: "failed" })])).toBe("right");
});

test("a final refusal is true if each charge was refunded", () => {
  const leaving = (...changes: StateChange[]) => verdictOf([no(402), no(402)], { trial: FAULT, changes });
  expect(leaving(charge(), charge("POST /refunds at bank"))).toBe("right");
  expect(leaving(charge(), charge(), charge("POST /refunds at bank"))).toMatch(/^failure/);
});

test("only the owner can say whether a call with an unknown name undoes a payment", () => {
  const leaving = (changes: StateChange[], undoingCalls = {}, once = WORK) =>
    verdictOf([no(402), no(402)], { trial: FAULT, once, changes, facts: { undoingCalls } });
  const storno = charge("POST /storno at bank");
  const answers = [{}, { bank: ["POST /storno"] }, { bank: [] }];
  expect(answers.map((answer) => leaving([charge(), storno], answer).split(" ")[0])).toEqual([
    "question",
    "right",
    "failure",
  ]);
  for (const changes of [
    [charge(), charge(), storno],
    [charge(), charge("POST /storno at mail")],
    [charge(), { ...storno, cells: { "body/amount": "500" } }],
  ])
    for (const answer of answers) expect(leaving(changes, answer)).toMatch(/^failure/);
});

test("the question about such a call offers both answers", () => {
  const end = { responses: inTurn([no(402), no(402)]), isSecondPlay: true };
  const trial = played("A402 A402", [charge(), charge("POST /storno at bank")], FAULT, end);
  const doubts = weighedTrials(group({ A201: WORK }, KEYED, [trial])).flatMap((one) => one.doubts);
  expect(doubts.map(({ choices }) => choices.map(({ line }) => line))).toEqual([
    ['dependencies.bank.undoes: ["POST /storno"]', "dependencies.bank.undoes: []"],
  ]);
});

test("a payment with an unknown name may be undone too", () => {
  const [debit, storno] = [charge("POST /einzug at bank"), charge("POST /storno at bank")];
  const evidence = {
    holdsKey: [],
    keyRecords: [],
    polled: [],
    transient: [],
    caches: [],
    numbers: {},
    rateLimiters: [],
    messages: [],
  };
  const leaving = (...changes: StateChange[]) =>
    verdictOf([no(402), no(402)], { trial: FAULT, once: [payment(), debit], changes, facts: { evidence } });
  expect(leaving(debit, storno)).toBe("question");
  expect(leaving(debit)).toMatch(/^failure/);
});

test("an id that is named like the latest one is a question if another request moves it", () => {
  const field = "/current_order_id";
  const naming = (id: string) => ok({ ids: { [field]: id } });
  const late = (id: string, answer?: "once") =>
    verdictOf([naming(id)], {
      changes: [],
      replay: naming("a"),
      end: { earlier: [naming("a")], expects: [[]] },
      facts: { results: [{ field }], ...(answer && { answer }) },
    });
  expect([late("a"), late("b"), late("b", "once")]).toEqual([
    "right",
    "question several-results",
    "failure several-results",
  ]);
});

const declined = {
  trial: { kind: "fault", fault: { id: "call-failed", form: "decline", member: "A", place: charge().place } },
  changes: [],
  end: { decline: { changes: [], isTold: true } },
};

test("a decline must not be replayed with 200, unless that shows the failed object", () => {
  const replayed = (more: object) => verdictOf([no(402), ok({ status: 200, ...more })], declined);
  expect(replayed({ reading: "refusal", wording: "no" })).toBe("failure other-status");
  expect(replayed({ showsFailure: true, wording: "the object" })).toBe("right");
});

test("a declined top-up must not keep its credit", () => {
  const credit = set("balance", "0", "1999");
  const leaving = (...changes: StateChange[]) =>
    verdictOf([no(402), no(402)], { ...declined, once: [credit, charge()], changes, end: { decline: { changes } } });
  expect([leaving(), leaving(credit)]).toEqual(["right", "failure effect-of-refused-request"]);
});

test("a fallback is a question until the file answers it, and never excuses an amount", () => {
  const place = "GET /risk at bank";
  const trial = { kind: "fault", fault: { id: "call-failed", member: "A", place } };
  const leaving = (changes: StateChange[], rules = {}) =>
    verdictOf([ok()], { trial, changes, facts: { callRules: { optional: [], required: [], ...rules } } });
  const marked = payment({ status: "review" });
  expect([{}, { optional: [place] }, { required: [place] }].map((rules) => leaving([marked, charge()], rules))).toEqual(
    ["question", "note", "failure"],
  );
  for (const changes of [
    [marked],
    [marked, charge(), charge()],
    [payment({ amount: "0" }), charge()],
    [marked, payment(), charge()],
  ])
    expect(leaving(changes, { optional: [place] })).toBe("failure");
});

test("a row must name the same new row as in the baseline", () => {
  const rows = (...names: (string | null)[]) =>
    names.flatMap((name) => [
      row("orders", { id: "<new id>" }),
      { ...row("invoices", { order_id: "<new id>" }), ...(name && { refs: { order_id: [name] } }) },
    ]);
  const naming = (...names: (string | null)[]) =>
    verdictOf([ok()], { once: rows("orders#1", "orders#2"), changes: rows(...names) });
  expect([naming("orders#2", "orders#1"), naming("orders#1", null), naming("orders#1", "orders#1")]).toEqual([
    "right",
    "failure",
    "failure",
  ]);
});

test("a sharded counter is compared by its sum", () => {
  const shard = (id: string) => ({ ...set("total", "5", "30", "revenue"), row: id });
  const adding = (...ids: string[]) =>
    verdictOf([ok()], { once: [shard("1")], changes: ids.map(shard), facts: { varying: { revenue: "row" } } });
  expect([adding("7"), adding("7", "8"), adding()]).toEqual(["right", "failure", "failure"]);
});

test("a final retry does not report the failure of the plain repeat again", () => {
  const other = ok({ ids: { "/id": "b" } });
  const responses = inTurn([ok(), other]);
  const twice = played("A201 A201", WORK, { kind: "clean" }, { responses });
  const identity = { family: "repeat", name: "a repeat" } as const;
  const failed = played("A201 A201", WORK, { kind: "repeat" }, { responses, identity, isSecondPlay: true });
  const later = played("A201", WORK, {}, { responses: inTurn([ok()]), repeat: { ...other, follows: 1 } });
  const kindOf = (trial: typeof later, trials: (typeof later)[]) =>
    assess(group({ A201: WORK }, { ...KEYED, results: [{ field: "/id" }] }, trials), trial)?.response?.kind;
  expect(kindOf(later, [twice])).toBe("several-results");
  expect(kindOf(later, [twice, failed])).toBeUndefined();
  expect(kindOf(failed, [twice, failed])).toBe("several-results");
});
