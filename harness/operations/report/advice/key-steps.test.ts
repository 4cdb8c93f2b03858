import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { Step as PlanStep } from "../../../model/run/scenario.ts";
import type { TracedStatement } from "../../../model/run/trace.ts";
import { toldCauses } from "../../../report/reporters/failures/told-causes.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import { nextToMinimise } from "../failures/causes.ts";
import { controlsOf } from "./controls.ts";
import { diagnoser } from "./diagnosis.ts";
import { causesOf } from "./grouping.ts";
import { incidentReader } from "./incident.ts";
import { blindGuardOf, keptAfterError } from "./key-steps.ts";

const LOOK = "select response from keys where key = $1";
const LOCK = "select pg_advisory_xact_lock($1)";
const CLAIM = "insert into keys values ($1) on conflict do nothing";
const TAKE = "update keys set holder = $2 where key = $1 and until < now()";
const ORDER = "insert into orders values ($1)";
const COMPLETE = "update keys set response = $2 where key = $1";
const FREE = "delete from keys where key = $1";

type Step = readonly [ms: number, replica: number, text: string, rows: number | string];

const resultOf = (rows: Step[3]): string => (typeof rows === "string" ? rows : `DONE ${rows}`);

/**
 * Each statement commits by itself. `commits` numbers the commits of a clean request's claim, order, and completion.
 */
function eventsOf(sketch: HistorySketch, given: readonly Step[], commits = [1, 2, 2], beside: readonly string[] = []) {
  const steps = given.map(([ms, replica, text, rows]): TracedStatement => {
    const [, table] = /^(?:insert into|update|delete from) (\w+)/.exec(text) ?? [];
    return {
      ...{ type: "statement", at: ms * 1000, endedAt: ms * 1000 + 100, replica, connection: replica, transaction: ms },
      ...{ text, kind: table ? "write" : "read", reads: [], writes: table ? [table] : [], result: resultOf(rows) },
      ...{ names: [], ...(text !== ORDER && { hasKey: true }) },
    };
  });
  const trace = { steps, isCut: false, hasStatements: true, logs: [] };
  const events = structuredClone(sketch.event({ type: "trace", at: 0, scenario: SCENARIO, trace }).events());
  const writes = [CLAIM, ORDER, COMPLETE].map((text, index) => {
    return { text, commit: commits[index], hasKey: text !== ORDER, isEffect: text === ORDER };
  });
  writes.push(...beside.map((text) => ({ text, commit: commits[1], hasKey: false, isEffect: false })));
  for (const event of events) if (event.type === "run") Object.assign(event.run.endpoints["create"] ?? {}, { writes });
  return events;
}

function adviceFor(...given: Parameters<typeof eventsOf>) {
  return toldCauses(reportOf(judge(historyOf(eventsOf(...given)), invariants)))[0]?.lead.advice;
}

const created = (id: number) => answer(201, { id: String(id) });
const TWICE = [effect("op", { id: "1" }), effect("op", { id: "2" })];
const race = () =>
  new HistorySketch().attempt({}, 0, 20, created(1)).attempt({ replica: 1 }, 1, 21, created(2)).books(TWICE);
const failed = (retry = created(2)) =>
  new HistorySketch()
    .fault("throw", { operation: "op" }, 1, 21)
    .attempt({}, 0, 20, answer(500))
    .attempt({ replica: 1, persistent: true }, 30, 50, retry);
const ORDERS: readonly Step[] = [
  [10, 0, ORDER, 1],
  [11, 1, ORDER, 1],
];

test.each<[string, readonly Step[], string]>([
  [
    "ignores a lost claim",
    [
      [2, 0, CLAIM, 1],
      [3, 1, CLAIM, 0],
    ],
    `could not write the key with \`${CLAIM}\``,
  ],
  [
    "reads the claim of another request and goes on",
    [
      [2, 0, LOOK, 0],
      [3, 0, CLAIM, 1],
      [4, 1, LOOK, 1],
    ],
    `found the key with \`${LOOK}\``,
  ],
  [
    "has no unique key",
    [
      [2, 0, CLAIM, 1],
      [3, 1, CLAIM, 1],
    ],
    "Both requests inserted the key",
  ],
  [
    "reads only before its lock",
    [
      [2, 1, LOOK, 0],
      [3, 1, LOCK, 1],
    ],
    `ran \`${LOOK}\` before it had its lock`,
  ],
  [
    "reads under its lock too",
    [
      [2, 1, LOOK, 0],
      [3, 1, LOCK, 1],
      [4, 1, LOOK, 0],
    ],
    "The first statement with the key",
  ],
])("the advice for a race names the statement of a service that %s, and proposes no SQL", (_, steps, fact) => {
  const advice = adviceFor(race(), [...steps, ...ORDERS]);
  expect(advice).toMatchObject({ id: "atomic-claim", code: "" });
  expect(advice?.facts[0]).toContain(fact);
});

test("a request that goes on after the other one has completed their row is told so, and not of a takeover", () => {
  const steps: readonly Step[] = [[2, 0, CLAIM, 1], [3, 1, CLAIM, 0], [4, 1, TAKE, 1], [5, 0, TAKE, 0], ...ORDERS];
  const advice = adviceFor(race(), steps, [1, 2, 2]);
  expect(advice?.id).toBe("atomic-claim");
  expect(advice?.facts.join()).toContain("committed its effect anyway");
});

test.each([
  ["fence-stalled-work", [1, 2, 2]],
  ["commit-key-with-effect", [1, 2, 3]],
])("a takeover from a slow request needs %s if the writes commit as %j", (id, commits) => {
  const steps: readonly Step[] = [[2, 0, CLAIM, 1], [3, 1, CLAIM, 0], [4, 1, TAKE, 1], ...ORDERS];
  expect(adviceFor(race(), steps, commits)?.id).toBe(id);
});

test("a request may free its own claim, but not a key that it has completed", () => {
  const retry: readonly Step[] = [
    [31, 1, CLAIM, 1],
    [32, 1, ORDER, 1],
  ];
  const begun: readonly Step[] = [
    [2, 0, CLAIM, 1],
    [3, 0, ORDER, 1],
  ];
  const wrong = adviceFor(failed().books(TWICE), [...begun, [4, 0, COMPLETE, 1], [5, 0, FREE, 1], ...retry]);
  expect([wrong?.id, wrong?.facts[0]]).toEqual(["release-own-claim", expect.stringContaining(FREE)]);
  const right = adviceFor(failed().books(TWICE), [...begun, [5, 0, FREE, 1], ...retry], [1, 2, 3]);
  expect(right?.id).toBe("commit-key-with-effect");
});

test.each([
  ["do-not-replay-failures", 1],
  [undefined, 0],
])("a server error that every retry gets has the repair %s if the retry finds %i keys", (id, rows) => {
  const sketch = failed(answer(500))
    .contract({ leaseMs: 100 })
    .attempt({ replica: 1, persistent: true }, 30_000, 30_020, answer(500))
    .books([]);
  expect(
    adviceFor(sketch, [
      [2, 0, CLAIM, 1],
      [30_001, 1, LOOK, rows],
    ])?.id,
  ).toBe(id);
});

test.each([
  ["the same statement are one cause", 0, 1],
  ["different places are two causes", 1, 2],
])("a race and a crash that pass the key at %s", (_, rows, count) => {
  const renamed = (events: readonly Event[], id: string): Event[] =>
    JSON.parse(JSON.stringify(events).replaceAll(`"${SCENARIO}"`, `"${id}"`).replaceAll('"op"', `"${id}"`));
  const parts = [
    eventsOf(race(), [[2, 0, CLAIM, 1], [3, 1, CLAIM, 0], ...ORDERS]),
    eventsOf(failed().books(TWICE), [
      [2, 0, CLAIM, 1],
      [10, 0, ORDER, 1],
      [31, 1, rows === 0 ? CLAIM : TAKE, rows],
      [32, 1, ORDER, 1],
    ]),
  ];
  const findings = parts.flatMap((events, index) => {
    const judgement = judge(historyOf(renamed(events, `scenario-${index}`)), invariants);
    const [found] = nextToMinimise(judgement);
    const [trial] = judgement.history.scenarios;
    if (!found || !trial) throw new Error("the sketch has no failure");
    const attempts = [0, 1].map((replica) => ({ operation: "a", endpoint: "create", caller: "alice", replica }));
    const steps: readonly PlanStep[] =
      index === 0
        ? [{ do: "burst", barrier: "last-body-byte", attempts }]
        : [{ do: "send", attempts: attempts.map((one) => ({ ...one, condition: "fails" })) }];
    const tried = { steps, tries: 3, failed: 3, fine: 0 };
    const recipe = { ...tried, isFaulty: true, controls: [], trial: "", violations: [found] as const };
    const proved = { ...found, ...diagnoser(judgement)(trial, found, recipe), repair: null };
    return { ...proved, experiment: { recipe, trial, shown: proved } };
  });
  expect(causesOf(findings)).toHaveLength(count);
});

test("a message to the change stream or a row lock cannot be the record of the key, but a procedure can write it", () => {
  const repairWith = (text: string) => adviceFor(failed().books(TWICE), [], [1, 2, 3], [text])?.id;
  expect(repairWith("select pg_logical_emit_message(true, ?, $1)")).toBe("commit-key-with-effect");
  expect(repairWith("select ? from users where id = $1 for update")).toBe("commit-key-with-effect");
  expect(repairWith("select id from finish($1) for update")).toBe("find-earlier-effect");
  expect(repairWith("call finish($1)")).toBe("find-earlier-effect");
});

test("a retry that is refused for the effect of its failed request needs the key in that transaction", () => {
  const refused = () => failed(answer(410)).books([effect("op")]);
  expect(adviceFor(refused(), [], [1, 2, 3])?.id).toBe("commit-key-with-effect");
  expect(adviceFor(refused(), [], [1, 2, 2])?.id).not.toBe("commit-key-with-effect");
});

test.each([
  [500, CLAIM, true],
  [400, CLAIM, true],
  [500, ORDER, true],
  [400, ORDER, false],
])("a duplicate that gets %i after a unique violation in `%s` must catch it: %s", (status, text, mustCatch) => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, created(1))
    .attempt({ replica: 1 }, 1, 21, answer(status))
    .books(TWICE.slice(0, 1));
  const advice = adviceFor(sketch, [[10, 1, text, "error 23505: duplicate key value"]]);
  expect(advice?.text.includes("Catch that error") ?? false).toBe(mustCatch);
});

test.each([
  [ORDER, "claim-before-writing"],
  [TAKE, "handle-duplicate-collision"],
])("a duplicate that committed `%s` before its unique violation needs %s", (text, repair) => {
  const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).attempt({ replica: 1 }, 1, 21, answer(500));
  const steps: readonly Step[] = [
    [5, 1, text, 1],
    [10, 1, CLAIM, "error 23505: duplicate key value"],
  ];
  expect(adviceFor(sketch.books(TWICE.slice(0, 1)), steps)?.id).toBe(repair);
});

test.each([
  ["no statement has its id", [], true],
  ["a statement looks for its id", [[31, 0, LOOK, 0]], false],
] as const)("a message that takes effect again while %s (%j) must store that id: %s", (_, steps, mustStore) => {
  const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).attempt({}, 30, 50, created(2)).books(TWICE);
  const events = eventsOf(sketch, [[10, 0, ORDER, 1], ...steps, [40, 0, ORDER, 1]]);
  for (const event of events) {
    if (event.type !== "run") continue;
    Object.assign(event.run, { isReceiver: true });
    Object.assign(event.run.endpoints["create"] ?? {}, { writes: [] });
  }
  const advice = toldCauses(reportOf(judge(historyOf(events), invariants)))[0]?.lead.advice;
  expect([advice?.id, advice?.text.includes("the id of the message")]).toEqual(["recognise-retries", mustStore]);
  expect(advice?.title.includes("the id of each message")).toBe(mustStore);
});

test.each([
  [201, true],
  [409, false],
])("if a retry is refused after a success and the next one gets %i, the response was stored late: %s", (status, is) => {
  const refused = answer(409, { error: "the seat is taken" });
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, created(1))
    .attempt({}, 21, 40, refused)
    .attempt({}, 50, 70, status === 201 ? created(1) : refused)
    .books(TWICE.slice(0, 1));
  expect(adviceFor(sketch, [])?.text.includes("before you send it") ?? false).toBe(is);
});

/** The first request runs until 20 ms on replica 0, and the second one from 30 ms on replica 1. */
function incidentWith(steps: readonly Step[], change: (step: TracedStatement) => object) {
  const events = eventsOf(failed().books(TWICE), steps);
  for (const event of events)
    if (event.type === "trace")
      for (const step of event.trace.steps) if (step.type === "statement") Object.assign(step, change(step));
  const judgement = judge(historyOf(events), invariants);
  const [found] = nextToMinimise(judgement);
  const [history] = judgement.history.scenarios;
  const read = history && incidentReader(history, controlsOf(judgement));
  const incident = found && read?.(found.invariant, found.violation, null);
  if (!incident) throw new Error("the sketch has no failure");
  return incident;
}

test.each<[string, readonly Step[], string | undefined]>([
  ["extends its claim", [[5, 0, TAKE, 1]], TAKE],
  ["frees its key", [[5, 0, FREE, 1]], undefined],
  ["does nothing", [], undefined],
])("a request that %s after its error is blamed only for a write that keeps the key", (_, after, write) => {
  const steps: readonly Step[] = [[2, 0, CLAIM, 1], [3, 0, ORDER, "error 53100"], ...after];
  const incident = incidentWith(steps, ({ text }) => (text === ORDER ? { hasFailed: true } : {}));
  expect(keptAfterError(incident, incident.first)).toBe(write);
});

test.each([
  ["select id from carts where not exists (select ? from orders)", 7, 7, true],
  ["select id from carts where not exists (select ? from orders)", 7, 1, false],
  ["select id from orders where cart = $1", 0, 0, true],
  ["select max(number) from orders", 1, 1, false],
])("`%s`, with %i and then %i rows, misses the insert in between: %s", (guard, before, after, isBlind) => {
  const steps: readonly Step[] = [
    [2, 0, guard, before],
    [3, 0, ORDER, 1],
    [31, 1, guard, after],
  ];
  const incident = incidentWith(steps, ({ text }) => (text === guard ? { reads: ["orders"] } : {}));
  expect(blindGuardOf(incident, incident.first, incident.last) !== undefined).toBe(isBlind);
});

test.each([
  ["misses its key", 1, created(2), true],
  ["finds its key", 0, created(2), false],
  ["is told that it is a duplicate", 1, answer(201, { duplicate: true }), false],
])("a retry that %s and repeats its effect is called unrecognised only if it was", (_, rows, response, isMissed) => {
  const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).attempt({}, 30, 50, response).books(TWICE);
  const advice = adviceFor(sketch, [
    [2, 0, ORDER, 1],
    [3, 0, CLAIM, 1],
    [32, 0, ORDER, 1],
    [33, 0, CLAIM, rows],
  ]);
  expect(advice?.id === "recognise-retries").toBe(isMissed);
});

test.each([
  ["postgres", "commit the key and the effect in one transaction"],
  ["redis", "move the key to postgres, then commit the key and the effect in one transaction"],
  ["mysql", "let a repeated execution find the effect of the first one"],
])("with the effect in postgres and the key in %s, the advice is to %s", (database, title) => {
  const events = eventsOf(failed().books(TWICE), [], [1, 2, 3]);
  for (const write of events.flatMap((one) => (one.type === "run" && one.run.endpoints["create"]?.writes) || []))
    Object.assign(write, { database: write.hasKey ? database : "postgres" });
  expect(toldCauses(reportOf(judge(historyOf(events), invariants)))[0]?.lead.advice?.title).toBe(title);
});

test("a completed record without its effect gets its repair also if it has expired since", () => {
  const sketch = failed(answer(201, { id: "1" }, { "idempotency-replayed": "true" }));
  const events = sketch
    .observed(60, [], [{ key: "key", state: "completed" }])
    .books([])
    .events();

  expect(toldCauses(reportOf(judge(historyOf(events), invariants)))[0]?.lead.advice?.id).toBe("commit-key-with-effect");
});
