import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { PROJECT } from "../../dev/testing/command.ts";
import { NAMINGS, renamer } from "../../dev/testing/other-names.ts";
import { FAULT, group, KEYED, played, REFUSES, row, set } from "../../dev/testing/trial-sketch.ts";
import { NO_EVIDENCE, type RoleEvidence } from "../../model/run/role-evidence.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess, levelOf } from "./assessment.ts";
import { routeQuestions } from "./repeat-question.ts";
import { ignoredMarkOf } from "./roles/ignored-mark.ts";
import { isProved } from "./route-defects.ts";
import { reviewTrial } from "./route-judge.ts";
import { routeNotes } from "./route-notes.ts";
import { rolesIn } from "./route-roles.ts";
import { weighedTrials } from "./weighed-trials.ts";

type Changes = readonly StateChange[];

const seen = (evidence: Partial<RoleEvidence> = {}) => ({ evidence: { ...NO_EVIDENCE, ...evidence } });
const listing = (...logs: string[]) => ({ snapshot: { name: "smoke.routes.yaml", logs } });
const WITHOUT_LOGS = { snapshot: { name: "smoke.routes.yaml" } };
const REPEATED = { repeat: { member: "A", status: 201, reading: "success" } };
const order = () => row("orders", { total: "30" });
const state = () => set("state", "open", "done", "bookings");

function route(once: Changes, facts: Partial<RouteFacts>, twice = once, trials: RouteTrial[] = []) {
  return group({ A201: once, "A201 A201": twice }, { ...seen(), ...facts }, trials);
}

/** Returns the severity of a trial and the ids of the deciding rules, such as `note log`. */
function ruling(judged: RouteGroup, trial: RouteTrial): string {
  const assessment = assess(judged, trial);
  const level = assessment && levelOf(assessment);
  return [level, ...new Set(assessment?.differences.flatMap((one) => (one.level === level ? one.rule : [])))].join(" ");
}

describe("no name of a table or column lets a defect pass", () => {
  type Defect = (table: string, column: string) => [once: Changes, trial: RouteTrial, twice?: Changes];
  const race = (changes: Changes) => played("A201 A201", changes, {}, REPEATED);
  const ofPromise: Record<string, Defect> = {
    "a second plain row": (table) => [[state(), row(table)], race([state(), row(table), row(table)])],
    "a row of each repeat": (table) => {
      const twice = [state(), row(table), row(table)];
      return [[state(), row(table)], race(twice), twice];
    },
    "a lost plain row": (table) => [[state(), row(table)], played("A201", [state()], FAULT, REPEATED)],
    "another text": (table, column) => [
      [state(), set(column, "a", "b", table)],
      race([state(), set(column, "a", "c", table)]),
    ],
  };
  const ofQuantity: Record<string, Defect> = {
    "a second priced row": (table, column) => {
      const priced = () => row(table, { [column]: "40" });
      return [[state(), priced()], played("A201 A409", [state(), priced(), priced()])];
    },
    "a lost priced row": (table, column) => [
      [state(), row(table, { [column]: "40" })],
      played("A201", [state()], FAULT),
    ],
    "a lost amount in a document": (table, column) => [
      [state(), row(table, { [`data/${column}`]: "40" })],
      played("A201", [state()], FAULT),
    ],
    "a period that is extended twice": (table, column) => {
      const until = (days: number): StateChange => ({
        ...set(column, "<today>", `<in ${days} days>`, table),
        times: { [column]: { at: days * 86_400, ahead: days * 86_400, slack: 1 } },
      });
      return [[state(), until(30)], played("A500 A201", [state(), until(60)], FAULT)];
    },
    "a count that moves twice": (table, column) => [
      [state(), set(column, "0", "1", table)],
      played("A500 A201", [state(), set(column, "0", "2", table)], FAULT),
    ],
  };
  const cases = [
    ...Object.entries(ofPromise).map(([name, defect]) => [`${name} under a key`, defect, KEYED] as const),
    ...Object.entries(ofQuantity).flatMap(([name, defect]) => [
      [`${name} under a key`, defect, KEYED] as const,
      [`${name} without a key`, defect, REFUSES] as const,
    ]),
  ];

  test.each(cases)("%s", (_, defect, facts) => {
    const words = Array.from({ length: 12 }, (_, at) => `name${at}`);
    for (const names of NAMINGS.map((naming) => renamer(naming)))
      for (const [table, column] of words.map((word) => [names.table(word), names.column(word)] as const))
        for (const snapshot of [{}, WITHOUT_LOGS, listing(table, `${table}.${column}`)]) {
          const [once, trial, twice] = defect(table, column);
          const actual = ruling(route(once, { ...facts, ...snapshot }, twice), trial);
          expect(actual, `${table}.${column} with ${JSON.stringify(snapshot)}`).toMatch(/^(failure|question)/);
        }
  });
});

test("only the roles read names", () => {
  const folder = join(PROJECT, "harness", "journeys", "judge");
  const readers = readdirSync(folder).filter(
    (name) => /(?<!\.test)\.ts$/.test(name) && /names\.ts"/.test(readFileSync(join(folder, name), "utf8")),
  );
  expect(readers).toEqual([]);
});

test("a quantity fails in a table or column that is named like a record", () => {
  const priced = () => row("therapy_sessions", { price: "40" });
  expect(ruling(route([state(), priced()], KEYED), played("A201 A201", [state(), priced(), priced()]))).toBe(
    "failure effect",
  );
  const left = (now: string) => [order(), set("generations_left", "100", now)];
  expect(ruling(route(left("96"), KEYED), played("A201 A201", left("92")))).toBe("failure effect");
});

test.each([
  ["notified_at", "question may-be-record"],
  ["x35", "question may-be-record"],
  ["paid_at", "failure effect"],
])("a swallowed update that leaves only the timestamp %s empty is a %s", (column, expected) => {
  const event = (time: string | null) => [row("events", { type: "ordered", [column]: time })];
  expect(ruling(route(event("<today>"), KEYED), played("A201", event(null), FAULT))).toBe(expected);
});

describe("a swallowed insert", () => {
  const lost = (table: string, facts: Partial<RouteFacts>, cells = {}) =>
    ruling(route([state(), row(table, cells)], { ...REFUSES, ...facts }), played("A201", [state()], FAULT));

  const UNREAD = { unread: ["audit_log"] };

  test("is a note only in a log that the snapshot lists, or that init would list and nothing reads", () => {
    expect(lost("audit_log", listing("audit_log"))).toBe("note log");
    expect(lost("audit_log", UNREAD)).toBe("note log");
    expect(lost("audit_log", {})).toBe("question may-be-record");
    expect(lost("audit_log", listing())).toBe("question may-be-record");
    expect(lost("shipments", listing("audit_log"))).toBe("question may-be-record");
    expect(lost("shipments", {})).toBe("question may-be-record");
    expect(lost("shipments", listing("shipments"))).toBe("note log");
  });

  test("stays a note with a snapshot that has no `logs` line", () => {
    expect(lost("shipments", WITHOUT_LOGS)).toBe("note no-logs-line");
  });

  test("has a quantity unless the schema or the value shows an id", () => {
    const withNumber = (column: string, value: string, evidence = {}) =>
      lost(
        "audit_log",
        { ...UNREAD, ...seen({ numbers: { [`audit_log.${column}`]: evidence } }) },
        { [column]: value },
      ).split(" ")[0];
    expect(withNumber("actor", "41", { type: "id" })).toBe("note");
    expect(withNumber("user_id", "41", { isKnownId: true })).toBe("note");
    expect(withNumber("user_id", "41")).toBe("question");
    expect(withNumber("user_id", "1", { fields: ["/seats"] })).toBe("question");
    expect(withNumber("action_flag", "2", { fields: ["/category"] })).toBe("note");
    expect(withNumber("level", "2", { type: "decimal" })).toBe("question");
  });
});

test("the name of an unread log excuses a second row after a fault, and not after a race", () => {
  const [once, twice] = [1, 2].map((length) => [state(), ...Array.from({ length }, () => row("medication_log"))]);
  const judged = (more = {}) => route(once ?? [], { ...REFUSES, unread: ["medication_log"], ...more });
  const race = played("A201 A409", twice ?? []);
  expect(ruling(judged(), played("A500 A201", twice ?? [], FAULT))).toBe("note log");
  expect(ruling(judged(), race)).toBe("question may-be-record");
  expect(ruling(judged(listing("medication_log")), race)).toBe("note log");
});

describe("an extra attempt beside the successful one", () => {
  const attempt = (status: string) => row("payments", { amount: "40", status });
  const judged = route([attempt("paid")], KEYED);

  test.each([
    ["failed", "note failed-try"],
    ["aborted", "question may-be-record"],
    ["abgebrochen", "question may-be-record"],
    ["pending", "failure effect"],
    ["paid", "failure effect"],
  ])("with the status %s after a fault is a %s", (status, expected) => {
    expect(ruling(judged, played("A500 A201", [attempt(status), attempt("paid")], FAULT))).toBe(expected);
  });

  test("is a question whose answer names the status, and still compares the table", () => {
    const trial = played("A500 A201", [attempt("aborted"), attempt("paid")], FAULT, { isSecondPlay: true });
    const [doubt] = weighedTrials(route([attempt("paid")], KEYED, undefined, [trial])).flatMap((one) => one.doubts);
    expect(doubt?.choices.map(({ line }) => line)).toContain('tables.failedStates: ["payments.status=aborted"]');
    const answered = route([attempt("paid")], { ...KEYED, failedStates: ["payments.status=aborted"] });
    expect(ruling(answered, trial)).toBe("note failed-try");
    expect(ruling(answered, played("A500 A201", [attempt("paid"), attempt("paid")], FAULT))).toBe("failure effect");
  });

  test("fails with a status that a baseline has before its job runs", () => {
    const clean = played("A201", [attempt("paid")], { kind: "clean" }, { beforeJobs: [attempt("offen")] });
    const leaving = (status: string) =>
      ruling(
        group({}, { ...seen(), ...KEYED }, [clean]),
        played("A500 A201", [attempt(status), attempt("paid")], FAULT),
      );
    expect([leaving("offen"), leaving("aborted")]).toEqual(["failure effect", "question may-be-record"]);
  });

  test("may be stored with its refusal, unless it is stuck", () => {
    const refused = (status: string, facts = {}, told = "A402 A402") =>
      ruling(route([attempt("paid")], { ...KEYED, ...facts }), played(told, [attempt(status)], FAULT)).split(" ")[0];
    expect([refused("aborted"), refused("aborted", { failedStates: ["payments.status=aborted"] })]).toEqual([
      "question",
      "note",
    ]);
    expect([refused("pending"), refused("aborted", {}, "A500 A409")]).toEqual(["failure", "failure"]);
  });

  test("fails without a fault, or if it has moved a balance", () => {
    const both = [attempt("aborted"), attempt("paid")];
    expect(ruling(judged, played("A201 A201", both))).toBe("failure effect");
    const paying = route([attempt("paid"), set("balance", "100", "60")], KEYED);
    expect(ruling(paying, played("A500 A201", [...both, set("balance", "100", "20")], FAULT))).toBe("failure effect");
  });
});

describe("a record of keys", () => {
  const key = () => row("tickets", { key: "<new id>" });
  const keyed = (evidence = { holdsKey: ["tickets"], keyRecords: ["tickets"] }) =>
    route([key(), order()], { ...KEYED, ...seen(evidence) });

  test("may be missing only after a safe repeat", () => {
    expect(reviewTrial(keyed(), played("A201 A409", [order()]))).toMatchObject({
      level: "question",
      needsRepeat: true,
    });
    expect(ruling(keyed(), played("A201 A409", [order()], {}, REPEATED))).toBe("note key-record");
    const harmed = played("A201 A409", [key(), order(), order()], {}, { ...REPEATED, beforeRepeat: [order()] });
    expect(ruling(keyed(), harmed)).toBe("failure effect");
  });

  test("is no table that only holds the key, so a repeat that repairs such a row hides nothing", () => {
    const healed = played("A201", [key(), order()], FAULT, { ...REPEATED, beforeRepeat: [order()] });
    expect(ruling(keyed({ holdsKey: ["tickets"], keyRecords: [] }), healed)).toBe("failure effect");
  });

  test("may have a second row only if it does not show its key", () => {
    const retried = played("A201", [key(), key(), order()], FAULT, REPEATED);
    expect(ruling(keyed({ holdsKey: [], keyRecords: ["tickets"] }), retried)).toBe("note key-record");
    expect(ruling(keyed(), retried)).toBe("failure effect");
  });

  test("is never the only write of its request", () => {
    const alone = route([key()], { ...KEYED, ...seen({ holdsKey: ["tickets"], keyRecords: ["tickets"] }) });
    expect(ruling(alone, played("A201", [], FAULT, REPEATED))).toBe("failure effect");
  });
});

test("a job may count its tries in its own row, and in no other one", () => {
  const job = (tries: string) => [order(), row("t1", { c1: tries })];
  const retried = played("A201", job("2"), FAULT);
  expect(ruling(route(job("1"), { ...KEYED, ...seen({ polled: ["t1"] }) }), retried)).toBe("note retry-mark");
  expect(ruling(route(job("1"), KEYED), retried)).toBe("failure effect");
});

test("the row of a key may count its duplicates, but not the seat that its request has asked for", () => {
  const rows = (count: string) => [order(), row("t1", { c1: count })];
  const twice = (numbers = {}) =>
    ruling(route(rows("1"), { ...KEYED, ...seen({ holdsKey: ["t1"], numbers }) }), played("A201 A201", rows("2")));
  expect([twice(), twice({ "t1.c1": { fields: ["/seats"] } })]).toEqual(["note retry-mark", "failure effect"]);
});

test("a key that expires is a cache only if the experiment says so", () => {
  const quota = (): StateChange => ({ ...row("redis:cache:*", { value: "70" }), expires: true });
  const lost = (caches: string[]) =>
    ruling(route([order(), quota()], { ...KEYED, ...seen({ caches }) }), played("A201", [order()], FAULT));
  expect([lost(["redis:cache:*"]), lost([])]).toEqual(["note cache", "question may-be-record"]);
});

test("what another route makes vary is masked only beside that route", () => {
  const credit = (now: string) => [set("balance", "0", now)];
  const facts = {
    ...KEYED,
    requests: { B: { route: "B" } },
    varyingWith: { B: { "wallets.balance": "value" } },
  } as const;
  const judged = group({ A201: credit("50"), "A201 B201": credit("49.5") }, { ...seen(), ...facts });
  expect(ruling(judged, played("A201 A201", credit("100")))).toBe("failure effect");
  expect(ruling(judged, played("A201 B201", credit("49.1")))).toBe("right");
});

describe("a repeat that runs again", () => {
  const asks = (again: StateChange, facts: Partial<RouteFacts> = {}) =>
    routeQuestions(route([again], facts, [again, { ...again }])).map(({ message }) => message);

  test("is a question if it inserts an amount, under any name", () => {
    expect(asks(row("refunds", { sum: "30" }))).toEqual([expect.stringContaining("in refunds, with the sum 30")]);
    expect(asks(row("audit_log", { attempts: "30" }))).toHaveLength(1);
    expect(asks(row("notes", { user_id: "1" }))).toEqual([]);
  });

  test("is a question if a form adds a second row, except to a log", () => {
    expect(asks(row("comments"), { hasFormToken: true })).toEqual([expect.stringContaining("a double click")]);
    expect(asks(row("django_session"), { hasFormToken: true })).toEqual([]);
  });
});

test("a session is neither the effect of a repeat nor its mark, and a status is a mark", () => {
  const repeating = (place: string, column: string) => {
    const marked = (isDefault: string): StateChange => ({
      ...set(column, "open", "done", place),
      cells: { [column]: "done", "data/default": isDefault },
    });
    return route([row("addresses"), marked("1")], {}, [row("addresses"), row("addresses"), marked("0")]);
  };
  const inSession = repeating("sessions", "data/state");
  expect(routeQuestions(inSession)).toMatchObject([{ message: expect.stringContaining("one more row in addresses") }]);
  expect([inSession, repeating("orders", "state")].map((one) => ignoredMarkOf(one)?.column)).toEqual([
    undefined,
    "state",
  ]);
});

describe("a counter that numbers new rows", () => {
  const numbered = (last: number, ...numbers: string[]) => [
    set("last", "0", String(last), "events"),
    ...numbers.map((nr) => row("guests", { nr })),
  ];
  const judged = (trials: RouteTrial[] = [], first = "1") =>
    group({ A201: numbered(1, first), "A201 B201": numbered(2, "1", "2") }, { ...seen(), ...REFUSES }, trials);

  test("may skip a number, which is one question", () => {
    const trials = [
      played("A201 A409", numbered(2, "1"), {}, { isSecondPlay: true }),
      played("A500 A201", numbered(2, "2"), FAULT, { isSecondPlay: true }),
    ];
    expect(trials.map((one) => ruling(judged(), one))).toEqual(trials.map(() => "question skipped-number"));
    const doubts = weighedTrials(judged(trials)).flatMap((one) => one.doubts);
    expect(new Set(doubts.map(({ site }) => site))).toEqual(new Set(["events.last"]));
    expect(doubts[0]?.choices[1]?.line).toMatch(/ignore.*events\.last.*guests\.nr/);
    expect(ruling(judged([], "G-001"), played("A500 A201", numbered(2, "G-002"), FAULT))).toMatch(/^question/);
  });

  test.each([
    ["gives a number twice", played("A201 B201", numbered(3, "3", "3")), "1"],
    ["loses an update", played("A201 B201", numbered(1, "1", "1")), "1"],
    ["has numbered a second row", played("A201 A409", numbered(2, "1", "2")), "1"],
    ["numbers nothing", played("A201 A409", numbered(2, "7")), "7"],
  ])("fails if it %s", (_, trial, first) => {
    expect(ruling(judged([], first), trial)).toBe("failure effect");
  });

  test("is not searched in a trial's rows once for each pair of small numbers", () => {
    const readsWith = (rows: number): number => {
      const flags = Array.from({ length: rows }, (_, at) => row(`lines${at}`, { nr: "1" }));
      const [once, counted] = [[set("last", "0", "1", "events"), ...flags], row("guests", { name: "Ann" })];
      let reads = 0;
      const watched = {
        ...counted,
        get cells() {
          reads += 1;
          return counted.cells;
        },
      };
      const [left, right] = ["left", "right"].map((text) => set("note", "", text, "halls")) as [
        StateChange,
        StateChange,
      ];
      const route = group({ A201: [...once, counted, right] }, { ...seen(), ...REFUSES }, []);
      ruling(route, played("A500 A201", [...once, watched, left], FAULT));
      return reads;
    };
    expect(readsWith(20)).toBe(readsWith(1));
  });
});

test("a route is proved only if a planted defect would fail it, and its records are named", () => {
  const tried = (once: Changes) => route(once, {}, once, [played("A201 A201", once)]);
  const [session, both] = [tried([row("sessions")]), tried([row("sessions"), order()])];
  expect([isProved(session), isProved(both)]).toEqual([false, true]);
  expect(rolesIn(both)).toEqual([{ name: "sessions", kind: "log", source: "name" }]);
});

describe("a status that a kill leaves", () => {
  const KILL = { kind: "fault", fault: { id: "kill", member: "A", place: "bookings" } } as const;
  const run = (tila: string) => row("sync_history", { tila });
  const withStatus = (status: string, unread: string[] = []) => {
    const trial = played("A500 A201", [state(), run(status), run("done")], KILL, { isSecondPlay: true });
    const judged = route([state(), run("done")], { ...listing("sync_history"), unread }, undefined, [trial]);
    return `${ruling(judged, trial)} ${JSON.stringify([weighedTrials(judged).map(({ wrong }) => wrong), routeNotes(judged)])}`;
  };

  test.each(["running", "releasing_lost_items"])("is asked about as %s, also in a log that is read", (status) => {
    expect(withStatus(status)).toMatch(new RegExp(`^question .*sync_history.tila.*${status}.*no finished request`));
  });

  test("is named in a note if nothing reads the log", () => {
    expect(withStatus("running", ["sync_history"])).toMatch(/^note log .*running.*no finished request/);
  });

  test.each(["failed", "done"])("is right if a recovery has made it %s", (status) => {
    expect(withStatus(status)).toMatch(/^note log (?!.*no finished)/);
  });
});

test("a failed request that keeps its price must not lose its row, even an unread one", () => {
  const debit = () => set("credits", "50", "20", "users");
  const judged = route([debit(), row("adverts")], { ...REFUSES, unread: ["adverts"] });
  expect(ruling(judged, played("A500 A409", [debit()], FAULT))).toMatch(/^failure/);
});
