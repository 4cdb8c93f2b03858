import { expect, test } from "vitest";
import { phaseNamed } from "../../../dev/simulators/schedule/one-route.ts";
import { PHASES } from "../columns/list.ts";
import { RouteList } from "./route-list.ts";

const [ERRORS, DEADLOCKS] = [phaseNamed("errors"), phaseNamed("deadlocks")];
const [FIRST, SECOND] = [{}, {}];

test("a reopened list forgets all finished and begun work, also that of earlier runs", () => {
  const list = new RouteList();
  list.done.add("errors");
  list.finishedEarlier.set("a part", true);
  list.workOn(DEADLOCKS).by = SECOND;
  list.reopen();
  expect([list.done.size, list.finishedEarlier.size, list.workOn(DEADLOCKS).by]).toEqual([0, 0, undefined]);
});

test("a first pass needs the repeat and three openings, also after their trials were discarded", () => {
  const list = new RouteList();
  const needed = () => PHASES.flatMap((one) => (list.needs(one) ? one.title : []));
  for (const title of ["held duplicates", "errors", "races with other requests"]) list.openings.add(phaseNamed(title));
  list.depth = "repeat";
  expect(needed()).toEqual(["repeats"]);
  list.depth = "first-pass";
  list.done.add("repeats");
  list.openings.delete(ERRORS);
  list.opened.add(ERRORS);
  expect(needed()).toEqual(["held duplicates", "races with other requests"]);
  list.undo([]);
  expect(needed()).toEqual(["held duplicates", "races with other requests", "errors"]);
});

test("an environment releases only the phases that it has begun", () => {
  const list = new RouteList();
  list.workOn(ERRORS).by = FIRST;
  list.workOn(DEADLOCKS).by = SECOND;
  list.release(SECOND);
  expect([list.workOn(ERRORS).by === FIRST, list.workOn(DEADLOCKS).by]).toEqual([true, undefined]);
});

test("only other environments may help with a phase", async () => {
  const list = new RouteList();
  const begun = Object.assign(list.workOn(ERRORS), { by: FIRST });
  const shared: unknown[] = [];
  const play = async () => shared.push([FIRST, SECOND].map((one) => list.sharedWith(one).length));
  await begun.parts.play(["a", "b"].map((id) => ({ id, play, help: async () => true })));
  expect(shared).toEqual([
    [0, 1],
    [0, 0],
  ]);
});

test("a phase waits for each phase that it names under `after`", () => {
  const waits = PHASES.flatMap((phase) => (phase.after ?? []).map((title) => ({ phase, title })));
  expect(waits).not.toEqual([]);
  for (const { phase, title } of waits) {
    const list = new RouteList();
    for (const one of PHASES) if (one !== phase && one.title !== title) list.done.add(one.title);
    const before = list.isDue(phase);
    list.done.add(title);
    expect([phase.title, before, list.isDue(phase)]).toEqual([phase.title, false, true]);
  }
});

test("the progress of a cell includes its trials from earlier runs", () => {
  const list = new RouteList();
  list.playedEarlier = ["errors", "races", "errors"];
  list.sizes.set(ERRORS, 10);
  list.workOn(ERRORS).trials = 3;
  expect(list.progressOf("errors")).toEqual({ played: 5, left: 7 });
});
