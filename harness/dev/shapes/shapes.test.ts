import { describe, expect, test } from "vitest";
import { answersTo, questionsOf, withAnswers } from "./answers.ts";
import { AXES, type Axes, type Axis, axesInWords, FAULT_DEFECTS, parseAxes } from "./axes.ts";
import { conflictOf } from "./conflicts.ts";
import { draw } from "./draw.ts";
import { totalsOf } from "./lines.ts";
import { mayRetry, mistakesOf } from "./score.ts";
import { type BusinessWrite, type Note, type Outcome, type Tally, tallyOf } from "./tally.ts";
import type { Judgement, Trial } from "./trial.ts";

const PLAIN = Object.fromEntries(Object.entries(AXES).map(([axis, [first]]) => [axis, first])) as Partial<Axes> as Axes;

describe("drawing", () => {
  const hundred = draw(5, 100);
  const shareOf = (axis: Axis, value: string): number => hundred.filter((axes) => axes[axis] === value).length;

  test("a seed always begins with the same services, and another seed with others", () => {
    expect(draw(5, 12)).toEqual(hundred.slice(0, 12));
    expect(draw(6, 12)).not.toEqual(hundred.slice(0, 12));
  });

  test("two hundred services have no conflict, and every value of every axis", () => {
    const many = draw(5, 200);
    expect(many.flatMap((axes) => conflictOf(axes) ?? [])).toEqual([]);
    for (const [axis, values] of Object.entries(AXES)) {
      expect(new Set(many.map((axes) => axes[axis as Axis]))).toEqual(new Set(values));
    }
  });

  test("about 60 % are broken, and the stores have shares of 60, 30, and 10", () => {
    expect(Math.abs(shareOf("DEFECT", "none") - 40)).toBeLessThan(5);
    expect(AXES.STORE.map((store) => shareOf("STORE", store))).toEqual([60, 30, 10]);
  });

  test("the worker changes no other axis, and leaves a correct service correct", () => {
    const others = ({ WORKER: _, DEFECT, ...axes }: Axes) => ({ ...axes, isCorrect: DEFECT === "none" });
    expect(draw(5, 100, { WORKER: "none" }).map(others)).toEqual(hundred.map(others));
    expect(draw(1, 6, { DEFECT: "done-before-work" }).map(({ WORKER }) => WORKER)).not.toContain("none");
  });

  test("the first dozen write only to their database, unless a fixed defect needs more", () => {
    for (const axes of hundred.slice(0, 12)) expect(axes).toMatchObject({ SECOND: "none", CLUTTER: "none" });
    for (const DEFECT of FAULT_DEFECTS)
      for (const axes of draw(1, 30, { DEFECT })) expect([axes.DEFECT, conflictOf(axes)]).toEqual([DEFECT, undefined]);
  });

  test("a service without a key is drawn only on request, and then has no other defect and no worker", () => {
    expect(hundred.filter(({ KEYLESS }) => KEYLESS !== undefined)).toEqual([]);
    for (const axes of draw(1, 12, parseAxes("KEYLESS=run-two-commits")))
      expect(axes).toMatchObject({ KEYLESS: "run-two-commits", DEFECT: "none", WORKER: "none" });
  });

  test("fixed axes win over the dealt store and defect, and impossible ones are refused", () => {
    const fixed = parseAxes("SHAPE=message,MECHANISM=unique");
    for (const axes of draw(1, 3, fixed)) expect(axes).toMatchObject({ ...fixed, STORE: "postgres" });
    expect(() => draw(1, 1, { SHAPE: "message", STORE: "mysql" })).toThrow("no service has");
    expect(() => parseAxes("SHAPE=round")).toThrow("found SHAPE=round");
    expect(parseAxes(axesInWords(PLAIN))).toEqual(PLAIN);
  });
});

describe("the tally", () => {
  const write = (transaction: string, part: BusinessWrite["part"], outcome?: Outcome): Note[] => [
    { kind: "committing", transaction, receipt: "", writes: [{ operation: "a", part, id: transaction }] },
    ...(outcome ? [{ kind: "ended", transaction, outcome } as const] : []),
  ];
  const told = (id: string): Note => ({ kind: "acknowledged", operation: "a", id });
  const once = [...write("1", "main", "committed"), ...write("2", "side", "committed"), told("1")];

  test.each<[string, Note[], Tally["harms"]]>([
    ["one commit after a rollback", [...write("0", "main", "aborted"), ...once], {}],
    ["a commit whose outcome is unknown", [...write("1", "main"), told("1")], {}],
    ["two commits", [...once, ...write("3", "main", "committed"), ...write("4", "side", "committed")], { twice: 1 }],
    ["an id that never committed", [...write("0", "main", "aborted"), told("0"), ...once], { lost: 1 }],
    ["a refusal after the effect", [...once, { kind: "refused", operation: "a" }], { denied: 1 }],
    ["a second fee", [...once, ...write("3", "side", "committed")], { sideExtra: 1 }],
    ["a missing fee", [...write("1", "main", "committed"), told("1")], { sideLost: 1 }],
  ])("names the harm of %s", (_, notes, harms) => {
    expect(tallyOf([notes], true).harms).toEqual(harms);
  });

  test.each<[string, BusinessWrite["part"][], Tally["harms"]]>([
    ["a finished job", ["enqueued", "parcel", "invoice", "done"], {}],
    ["a job that is still running", ["enqueued", "parcel"], {}],
    ["a job that is done without its last step", ["enqueued", "done", "parcel"], { jobLost: 1 }],
    ["a repeated step", ["enqueued", "parcel", "parcel", "invoice", "done"], { jobExtra: 1 }],
    ["a second job", ["enqueued", "enqueued"], { jobExtra: 1 }],
  ])("names the harm of %s", (_, parts, harms) => {
    const job = parts.flatMap((part, index) => write(`job-${index}`, part, "committed"));
    expect(tallyOf([[...once, ...job]], true).harms).toEqual(harms);
  });

  const made = (what: string, id = "1", operation = "a"): Note => ({ kind: "made", operation, what, id });
  const [refused, blocked] = (["refused", "blocked"] as const).map((kind) => ({ kind, operation: "a" })) as [
    Note,
    Note,
  ];

  test.each<[string, Note[], Tally["harms"]]>([
    ["a second write that is confirmed twice", [...once, made("second"), made("second")], {}],
    ["two second writes", [...once, made("second"), made("second", "2")], { secondExtra: 1 }],
    ["a success without its second write", [...once, made("second", "1", "b")], { secondLost: 1 }],
    ["a refunded charge", [made("charges"), made("refunds"), refused], {}],
    ["a refusal that keeps its charge", [made("charges"), refused], { refundLost: 1 }],
    ["a wait that ends", [blocked, ...once], {}],
    ["a wait that does not end", [blocked], { blocked: 1 }],
  ])("names the harm of %s", (_, notes, harms) => {
    expect(tallyOf([notes], true).harms).toEqual(harms);
  });
});

describe("answers", () => {
  test("count business writes under any name, and ignore the columns and tables beside them", () => {
    const axes: Axes = { ...PLAIN, SHAPE: "partition", SIDE: "points", NOISE: "sweep", NAMES: "loglike" };
    const count = ["payment_log", "payment_log_p2", "users.visit_count"];
    const ignore = ["payment_log.age", "users.last_order_at", "idempotency_keys"];
    expect(answersTo([...count, ...ignore], axes)).toEqual({ count, ignore });
  });

  test("list a write that is rare by design in tables.sometimes, also if its question is joined to another", () => {
    const one = (name: string) => ({ name, harms: ["lost" as const], message: "", choices: [] });
    const questions = questionsOf({
      weakEvidence: [{ ...one("audit_log"), joins: ["audit_log", "bonuses"].map(one) }],
    });
    expect(answersTo(questions, { ...PLAIN, RARE: "tenth" })).toEqual({
      count: [],
      ignore: ["audit_log"],
      sometimes: ["bonuses"],
    });
  });

  test("are given only to warnings with a name and harms, and change only the rules of a history", () => {
    const warning = { message: "", choices: [] };
    expect(questionsOf({ weakEvidence: [warning, { ...warning, name: "fees", harms: ["twice"] }] })).toEqual(["fees"]);
    const history = (count: string) => `{"a":1}\n{"reading":{"rules":{"count":[${count}],"ignore":[],"records":[]}}}\n`;
    expect(withAnswers(history(""), { count: ["fees"], ignore: [] })).toBe(history('"fees"'));
  });
});

describe("scoring", () => {
  const trialOf = (DEFECT: Axes["DEFECT"], twice: number, verdict: Judgement["verdict"], repair?: string): Trial => ({
    axes: { ...PLAIN, DEFECT },
    tally: { operations: 9, inDoubt: 0, harms: twice > 0 ? { twice } : {} },
    first: { verdict, repair, questions: [] },
    answered: { verdict, repair, causes: [repair ?? null], questions: [] },
    answers: { count: [], ignore: [] },
    seconds: 1,
  });
  const asking = (trial: Trial, name: string): Trial => ({
    ...trial,
    first: { verdict: "inconclusive", questions: [name] },
    answers: { count: [], ignore: [name] },
  });
  const clean = trialOf("none", 0, "pass");
  const found = trialOf("check-then-act", 2, "fail", "atomic-claim");
  const missed = trialOf("check-then-act", 2, "pass");
  const unprovoked = trialOf("check-then-act", 0, "pass");
  const accused = trialOf("none", 0, "fail");

  test("only a verdict that contradicts the tally, or a question about a request log, is a mistake", () => {
    expect([clean, found, unprovoked, asking(clean, "audit_log")].flatMap((trial) => mistakesOf(trial))).toEqual([]);
    expect(mistakesOf(missed)).toEqual(["a broken service passed"]);
    expect(mistakesOf(accused)).toEqual(["a correct service failed"]);
    expect(mistakesOf(asking(clean, "request_log"))).toEqual(["a request log raised a question"]);
    expect(mistakesOf(trialOf("none", 1, "pass")).join()).toContain("THE GENERATOR IS WRONG");
  });

  test("other names must not move a service between a pass and any other verdict", () => {
    expect(mistakesOf(asking(clean, "audit_log"), clean)).toEqual(["other names changed whether the service passes"]);
    expect(mistakesOf(asking(found, "audit_log"), found)).toEqual([]);
    expect(mistakesOf(found, unprovoked)).toEqual([]);
  });

  test("only an inconclusive run gets a second try", () => {
    expect([trialOf("none", 0, "inconclusive"), accused, missed].map(mayRetry)).toEqual([true, false, false]);
  });

  test("the totals give the score before and after the answers", () => {
    expect(totalsOf([asking(clean, "audit_log"), accused, found, missed, unprovoked])).toEqual([
      "before the answers",
      "  2 broken: 1 found, 1 missed, 0 inconclusive",
      "  2 correct: 0 passed, 1 accused, 1 inconclusive",
      "  1 unprovoked: 1 passed, 0 failed, 0 inconclusive",
      "after the answers to 1 question",
      "  2 broken: 1 found, 1 missed, 0 inconclusive",
      "  2 correct: 1 passed, 1 accused, 0 inconclusive",
      "  1 unprovoked: 1 passed, 0 failed, 0 inconclusive",
      "questions about a request log: 0",
      "advice: 1 right, 0 wrong, 0 absent",
      "one defect is one cause: 1 of 1",
    ]);
  });
});
