import { expect, test } from "vitest";
import type { SituationId } from "../../../model/run/scorecard.ts";
import { faultTrial } from "../../plans/route-plans.ts";
import { CELLS, PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { KeyChecks } from "../keys/key-checks.ts";
import { Agenda } from "./agenda.ts";
import { failedJobCells, gapInWords, unfinishedCells } from "./open-cells.ts";
import type { RouteList } from "./route-list.ts";

const phase = (title: string) => PHASES.find((one) => one.title === title) as ListedPhase;
const SIZES = { repeats: 1, "held duplicates": 4, "races with other requests": 100, errors: 10, kills: 2 };

/** Each route has these sizes, and has settled its other phases. */
function agendaOf(names: readonly string[], sizes: Record<string, number> = SIZES) {
  const agenda = new Agenda({} as KeyChecks, undefined);
  const routes = names.map((name) => {
    const list = agenda.listOf(name);
    list.baselineMs = 100;
    for (const one of PHASES) list.sizes.set(one, sizes[one.title] ?? 0);
    for (const { title } of PHASES) if (!(title in sizes)) list.done.add(title);
    return { run: { name }, request: { request: { method: "POST" } } } as JourneyRoute;
  });
  const next = () =>
    agenda
      .ordered(routes.flatMap((route) => agenda.listOf(route.run.name).ready.map((one) => ({ phase: one, route }))))
      .map(({ phase: { title }, route }) => `${title}: ${route.run.name}`);
  return { agenda, next };
}

function finish(list: RouteList, ...titles: string[]): void {
  for (const title of titles) list.done.add(title);
}

function fail({ findings }: RouteList, situation: SituationId, isLate = false): void {
  const plan = faultTrial("A", { id: "write-refused", at: { kind: "write", place: "t", ...(isLate && { isLate }) } });
  const identity = { family: "fault", name: "an error" } as const;
  findings.addFailure({ plan, identity, situation, wrong: ["t: extra"], isSlow: false, stillFails: () => true });
}

test("each phase waits only for phases that exist, and all of them get their turn", () => {
  const titles = PHASES.map(({ title }) => title);
  const awaited = [
    ...PHASES.flatMap(({ after = [] }) => after),
    ...Object.values(CELLS).flatMap((one) => one.follows ?? []),
  ];
  expect([new Set(titles).size, awaited.filter((one) => !titles.includes(one))]).toEqual([titles.length, []]);
  const { agenda } = agendaOf(["A"], Object.fromEntries(titles.map((title) => [title, 1])));
  const list = agenda.listOf("A");
  for (const _ of PHASES) finish(list, list.ready.at(-1)?.title ?? "");
  expect([...list.done].sort()).toEqual(titles.toSorted());
});

test("what cannot occur is settled before the first trial, and the plain repeat comes next", () => {
  const { agenda, next } = agendaOf(["A"], { ...SIZES, "old keys": 0 });
  expect(next()).toEqual(["old keys: A", "repeats: A"]);
  finish(agenda.listOf("A"), "old keys", "repeats");
  expect(next()).toEqual(["held duplicates: A"]);
});

test("even a cheap kill or search comes after a long list of races", () => {
  const { agenda, next } = agendaOf(["A"], { ...SIZES, "the states of objects": 5 });
  finish(agenda.listOf("A"), "repeats", "held duplicates", "errors");
  agenda.listOf("A").workOn(phase("races with other requests")).turns = 1;
  expect(next()).toEqual(["races with other requests: A", "kills: A", "the states of objects: A"]);
});

test.each([
  [0, "errors: A"],
  [1, "errors: A"],
  [4, "the states of objects: A"],
])("beside %d helpers, who must not wait for its search, the first environment takes %s", (helpers, title) => {
  const { agenda, next } = agendaOf(["A"], { errors: 400, "the states of objects": 100 });
  agenda.helpers = helpers;
  expect(next()[0]).toBe(title);
});

test("a sign-up goes last, and a failed cell keeps its place without keeping another one waiting", () => {
  const { agenda, next } = agendaOf(["sign-up", "A"], { repeats: 1, "held duplicates": 4, errors: 1000 });
  for (const name of ["sign-up", "A"]) finish(agenda.listOf(name), "repeats");
  agenda.listOf("sign-up").isLast = true;
  expect(next()).toEqual(["held duplicates: A", "held duplicates: sign-up"]);
  fail(agenda.listOf("A"), "at-once");
  expect(next()).toEqual(["held duplicates: A", "errors: A", "held duplicates: sign-up"]);
});

test("a route's second request goes last only in the column where its first one has failed", () => {
  const { agenda, next } = agendaOf(["A #2", "B"], { "races with other requests": 99, errors: 500 });
  const first = agenda.listOf("A");
  agenda.listOf("A #2").first = first;
  expect(next()[0]).toBe("races with other requests: A #2");
  fail(first, "races");
  expect(next()).toEqual([
    "races with other requests: B",
    "errors: A #2",
    "errors: B",
    "races with other requests: A #2",
  ]);
});

test("a sign-up gets its duplicate after the first turn of a long race", () => {
  const { agenda, next } = agendaOf(["sign-up", "A"], { "held duplicates": 4, "races with other requests": 100 });
  const [signUp, list, races] = [agenda.listOf("sign-up"), agenda.listOf("A"), phase("races with other requests")];
  signUp.isLast = true;
  signUp.openings.add(phase("held duplicates"));
  list.openings.add(races);
  expect(next()[0]).toBe("races with other requests: A");
  list.workOn(races).turns = 1;
  expect(next()[0]).toBe("held duplicates: sign-up");
});

test("after their first turn, the opening races compete with the other cells by worth", () => {
  const { agenda, next } = agendaOf(["A"], {
    "races with other requests": 500,
    "other payloads": 2,
    "other users": 2,
    errors: 500,
  });
  const [list, races] = [agenda.listOf("A"), phase("races with other requests")];
  list.openings.add(races);
  expect(next()[0]).toBe("races with other requests: A");
  list.workOn(races).turns = 1;
  expect(next()).toEqual(["other users: A", "other payloads: A", "races with other requests: A", "errors: A"]);
});

test("finished phases correct the estimate for the other routes, and one slow route only a little", () => {
  const names = ["A", "B", "C", "D", "E", "F", "last"];
  const { agenda } = agendaOf(names);
  const held = phase("held duplicates");
  const guessMs = agenda.leftMsOf("last", [held]);
  const timesAfter = (some: readonly string[], times: number): number => {
    for (const list of some.map((name) => agenda.listOf(name))) {
      list.workOn(held).ms = times * guessMs;
      agenda.costs.noteFinished(list, held);
    }
    return agenda.leftMsOf("last", [held]) / guessMs;
  };
  expect(timesAfter(["A"], 50)).toBeCloseTo(1.4, 1);
  expect(timesAfter(names.slice(1, -1), 3)).toBeCloseTo(2.2, 1);
  expect(agenda.leftMsOf("last", [phase("errors")])).toBe(10 * 1.3 * 100);
});

test("a route's measured plays replace the time of its clean play, and the waits of a failure do not", () => {
  const { agenda } = agendaOf(["slow", "failed"]);
  agenda.listOf("slow").notePlays(90, 90 * 250);
  agenda.listOf("failed").notePlays(2, 20_000);
  expect(["slow", "failed"].map((name) => Math.round(agenda.listOf(name).playMs))).toEqual([235, 133]);
});

test("slow errors raise the estimate for the kills of their route, and not for its races", () => {
  const { agenda } = agendaOf(["A"]);
  const msOf = (title: string) => Math.round(agenda.leftMsOf("A", [phase(title)]));
  const racesMs = msOf("races with other requests");
  Object.assign(agenda.listOf("A").workOn(phase("errors")), { trials: 8, ms: 29_800 });
  expect([msOf("kills"), msOf("races with other requests")]).toEqual([2 * 1.3 * 3_000, racesMs]);
});

test("the first environment ends a phase that only it can end, before it begins one that only it can begin", () => {
  const { agenda, next } = agendaOf(["A"], { repeats: 1, "held duplicates": 10, "other payloads": 2 });
  finish(agenda.listOf("A"), "repeats");
  Object.assign(agenda, { helpers: 5, first: {} });
  expect(next()[0]).toBe("other payloads: A");
  Object.assign(agenda.listOf("A").workOn(phase("held duplicates")), { by: agenda.first, turns: 1 });
  expect(next()[0]).toBe("held duplicates: A");
});

test("a cell is undecided until its list is done, and says how far it got", () => {
  const list = agendaOf(["A"]).agenda.listOf("A");
  expect(gapInWords(list)).toBe("the run ended before its first trial");
  finish(list, "repeats", "held duplicates", "races with other requests");
  list.workOn(phase("errors")).trials = 3;
  expect(unfinishedCells(list)).toEqual([
    {
      situation: "errors",
      candidate: "errors",
      kind: "undecided",
      reason: "the run ended during these trials",
      trialsLeft: 7,
    },
    {
      situation: "crash",
      candidate: "kills",
      kind: "undecided",
      reason: "the run ended before these trials",
      trialsLeft: 2,
    },
  ]);
  expect(gapInWords(list)).toBe("not finished: errors (3 trials, about 7 left), crash (0 trials, about 2 left)");
  finish(list, "errors", "kills");
  expect([unfinishedCells(list), gapInWords(list)]).toEqual([[], undefined]);
});

test("a cell waits for the route that tests its job, and gets no tick if that job fails there", () => {
  const { agenda } = agendaOf(["A", "B"], { errors: 10 });
  const [owner, list] = [agenda.listOf("A"), agenda.listOf("B")];
  list.jobOwner = { name: "POST /a", list: owner };
  finish(list, "errors");
  expect(unfinishedCells(list).map(({ situation }) => situation)).toEqual(["errors"]);
  finish(owner, "errors");
  fail(owner, "errors");
  expect([unfinishedCells(list), failedJobCells(list)]).toEqual([[], []]);
  fail(owner, "errors", true);
  expect(failedJobCells(list)).toMatchObject([
    { situation: "errors", kind: "limit", reason: "it starts the job that has failed with POST /a" },
  ]);
});

test("a phase whose trials were discarded plays all of its parts again", async () => {
  const list = agendaOf(["A"]).agenda.listOf("A");
  const [races, played] = [phase("races with other requests"), [] as string[]];
  const parts = [{ id: "B", play: async () => played.push("B"), help: async () => true }];
  await list.workOn(races).parts.play(parts);
  finish(list, races.title);
  list.undo([races.title]);
  await list.workOn(races).parts.play(parts);
  expect([played, list.openIn("races")]).toEqual([["B", "B"], [races]]);
});

test("errors that have begun go on before further races if kills wait for them", () => {
  const orders = [SIZES, { repeats: 1, "held duplicates": 4, "races with other requests": 100 }].map((sizes) => {
    const { agenda, next } = agendaOf(["A"], { ...sizes, errors: 200 });
    const list = agenda.listOf("A");
    finish(list, "repeats", "held duplicates");
    list.workOn(phase("errors")).turns = 1;
    list.workOn(phase("races with other requests")).turns = 3;
    return next()[0];
  });
  expect(orders).toEqual(["errors: A", "races with other requests: A"]);
});
