import { expect, test } from "vitest";
import { PHASES } from "../columns/list.ts";
import { failedJobCells, gapInWords, NOT_BEGUN, unfinishedCells } from "./open-cells.ts";
import { RouteList } from "./route-list.ts";

const ALL = PHASES.map(({ title }) => title);
const OF_JOBS = ["at-once", "crash", "errors", "lease"];

function listOf(open: readonly string[], owner?: RouteList) {
  const list = new RouteList();
  for (const title of ALL) if (!open.includes(title)) list.done.add(title);
  list.jobOwner = owner && { name: "A", list: owner };
  return list;
}

test("each unfinished phase blocks the pass, even if the owner of the job has finished", () => {
  for (const owner of [undefined, listOf([])]) {
    const gaps = unfinishedCells(listOf(ALL, owner)).map((one) => `${one.situation} ${one.candidate} ${one.kind}`);
    expect(gaps.sort()).toEqual(PHASES.map((one) => `${one.situation} ${one.title} undecided`).sort());
  }
});

test("a last phase stays open after more trials than were expected", () => {
  for (const phase of PHASES) {
    const list = listOf([phase.title]);
    list.sizes.set(phase, 0);
    list.workOn(phase).trials = 3;
    expect(unfinishedCells(list)).toMatchObject([{ candidate: phase.title, kind: "undecided", trialsLeft: 1 }]);
  }
});

test("a finished route waits for the cells in which another route tests its job", () => {
  const cells = unfinishedCells(listOf([], listOf(ALL))).map(({ situation }) => situation);
  expect([...new Set(cells)].sort()).toEqual(OF_JOBS);
});

test.for([[[]], [["lease"]], [OF_JOBS]] as [string[]][])(
  "a job that has failed in %j takes those ticks from the routes that share it",
  ([failed]) => {
    const owner = listOf([]);
    owner.findings.hasJobFailedIn = (one) => failed.includes(one);
    const gaps = failedJobCells(listOf([], owner)).map(({ situation, kind }) => `${situation} ${kind}`);
    expect(gaps.sort()).toEqual(failed.map((one) => `${one} limit`));
  },
);

test("only a route without an open cell counts as finished", () => {
  expect([[], ["kills"], ALL].map((open) => gapInWords(listOf(open)))).toEqual([
    undefined,
    "not finished: crash (0 trials)",
    NOT_BEGUN,
  ]);
});
