import { expect, test } from "vitest";
import type { SituationId } from "../../../model/run/scorecard.ts";
import { faultTrial } from "../../plans/route-plans.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { KeyChecks } from "../keys/key-checks.ts";
import type { ListedPhase } from "../listed-phase.ts";
import { CELLS, PHASES } from "../phases.ts";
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
    list.playMs = 100;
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

test.each([
  [500, ["kills: A", "races with other requests: A"]],
  [30_000, ["races with other requests: A", "kills: A"]],
])("with a restart of %d ms, the order after one turn of races is %j", (restartMs, order) => {
  const { agenda, next } = agendaOf(["A"]);
  agenda.costs.restartMs = restartMs;
  finish(agenda.listOf("A"), "repeats", "held duplicates", "errors");
  agenda.listOf("A").workOn(phase("races with other requests")).turns = 1;
  expect(next()).toEqual(order);
});

test("a failed cell and a sign-up go last, and the failed cell keeps no other one waiting", () => {
  const { agenda, next } = agendaOf(["sign-up", "A"], { repeats: 1, "held duplicates": 4, errors: 1000 });
  for (const name of ["sign-up", "A"]) finish(agenda.listOf(name), "repeats");
  agenda.listOf("sign-up").isLast = true;
  expect(next()).toEqual(["held duplicates: A", "held duplicates: sign-up"]);
  fail(agenda.listOf("A"), "at-once");
  expect(next()).toEqual(["errors: A", "held duplicates: sign-up", "held duplicates: A"]);
});

test("the time of a finished phase corrects the estimate for the other routes", () => {
  const { agenda } = agendaOf(["A", "B"]);
  const [list, errors] = [agenda.listOf("A"), phase("errors")];
  const guessMs = agenda.leftMsOf("B", [errors]);
  list.workOn(errors).ms = 5 * guessMs;
  agenda.costs.noteFinished(list, errors);
  expect(agenda.leftMsOf("B", [errors]) / guessMs).toBeCloseTo(4.7, 0);
  expect(agenda.leftMsOf("B", [phase("held duplicates")])).toBeGreaterThan(3 * 4 * 100);
});

test("a cell is undecided until its list is done, and says how far it got", () => {
  const list = agendaOf(["A"]).agenda.listOf("A");
  expect(gapInWords(list)).toBe("the run ended before its first trial");
  finish(list, "repeats", "held duplicates", "races with other requests");
  list.workOn(phase("errors")).trials = 3;
  expect(unfinishedCells(list)).toEqual([
    { situation: "errors", kind: "undecided", reason: "the run ended during these trials", trialsLeft: 7 },
    { situation: "crash", kind: "undecided", reason: "the run ended before these trials", trialsLeft: 2 },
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
  expect(failedJobCells(list)).toEqual([
    { situation: "errors", kind: "limit", reason: "it starts the job that has failed with POST /a" },
  ]);
});
