import { join } from "node:path";
import { expect, test } from "vitest";
import { HistorySketch, SCENARIO } from "../../dev/testing/history-builder.ts";
import { FIXTURES, unpacked } from "../../dev/testing/released-files.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { group } from "../../dev/testing/trial-sketch.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import { gapsIn } from "../../model/run/watch-gaps.ts";
import { readHistory } from "../read-history.ts";

/** Reads a history of this format, which has the events before its end. */
async function historyWith(format: number, ...more: readonly object[]): Promise<RunHistory> {
  const events = new HistorySketch().events().map((event) => (event.type === "run" ? { ...event, format } : event));
  const lines = [...events.slice(0, -1), ...more.map((one) => ({ at: 1, ...one })), events.at(-1)];
  const directory = await temporaryFiles({ "history.ndjson": lines.map((one) => JSON.stringify(one)).join("\n") });
  return readHistory(join(directory, "history.ndjson"));
}

function storedRoute(name: string, restored: object): object {
  const { facts, ...route } = group({ A201: [] });
  return { type: "related", scenario: SCENARIO, group: { ...route, name, restored: { ...facts, ...restored } } };
}

test("sentences give the gaps of a watch only in format 1, and only if it lists none", async () => {
  const omitted = [
    "what HSETEX wrote to redis:voucher:* could not be read. If it is no effect, add it to tables.ignore",
    "writes to MongoDB are not watched",
    "the change stream was lost, so no table was judged: reset",
  ];
  const gapsOf = async (format: number, reading: object) =>
    gapsIn([...((await historyWith(format, { type: "written", stage: "calm", reading })).tables?.values() ?? [])]);
  expect(await gapsOf(1, { omitted })).toEqual({
    stores: ["MongoDB"],
    missesWrites: true,
    unread: [{ table: "redis:voucher:*", command: "HSETEX" }],
    unseen: [],
    isStreamLost: true,
  });
  expect(await gapsOf(1, { omitted, gaps: {} })).toEqual(gapsIn([]));
  expect(await gapsOf(2, { omitted })).toEqual(gapsIn([]));
});

test("a skip gets its kind, and shows that the run explored", async () => {
  const skip = { type: "scenario", id: "other", state: "skipped", title: "", reason: "no time was left (--budget)" };
  const { run, scenarios } = await historyWith(1, skip);
  expect([run?.explores, scenarios[1]?.scenario.skipKind]).toEqual([true, "no-time"]);
});

test("a repeated scenario gets its reason and its remedy", async () => {
  const { scenarios } = await historyWith(1, { type: "scenario", id: SCENARIO, state: "repeated" });
  expect(scenarios[0]?.scenario.repeats).toMatchObject([{ remedy: "run-again", reason: expect.any(String) }]);
});

test("a replica that ended is a crash, unless the history has its own crashes", async () => {
  const ended = { type: "fault", scenario: SCENARIO, fault: "replica-ended", replica: 0, state: "injected" };
  const crash = { exit: "exit code 1" };
  expect((await historyWith(1, ended)).crashes).toEqual([{}]);
  expect((await historyWith(1, ended, { type: "crashed", crash })).crashes).toEqual([crash]);
});

test("a route is unreached if no journey has reached it", async () => {
  const routes = [storedRoute("A", { unreached: ["PUT /a", "PUT /b"] }), storedRoute("B", { unreached: ["PUT /b"] })];
  expect((await historyWith(1, ...routes)).unreached).toEqual(["PUT /b"]);
});

test("the keys and values of a route get today's names", async () => {
  const gaps = [{ situation: "crash", kind: "partial", reason: "why" }];
  const [route] = routeGroupsIn((await historyWith(1, storedRoute("A", { formerRoute: "PUT /:id", gaps }))).scenarios);
  expect(route?.facts).toMatchObject({ alias: "PUT /:id", gaps: [{ kind: "limit" }] });
  expect(route).not.toHaveProperty("restored");
});

test.each([
  ["4f3c183b", ["roles", "final-retries", "messages", "response-order", "early-ends", "rivals"]],
  ["e2d76d39", ["messages", "response-order", "early-ends", "rivals"]],
  ["b8c462a7", ["messages", "response-order", "rivals"]],
  ["e88784bf", ["messages"]],
  ["914c096d", undefined],
])("the routes of %s say which facts were not recorded, and each trial has its column", async (release, facts) => {
  const { scenarios } = await readHistory(await unpacked(join(FIXTURES, release, "defects"), "history.ndjson"));
  const routes = routeGroupsIn(scenarios);
  const trials = routes.flatMap((one) => one.trials).filter(({ kind }) => kind !== "clean");
  expect(new Set(routes.map((one) => one.facts.notRecorded?.join()))).toEqual(new Set([facts?.join()]));
  expect(trials.filter(({ end }) => end.situation === undefined)).toEqual([]);
  expect(trials.some(({ end }) => end.lacksConfirmation)).toBe(release === "4f3c183b");
  expect(trials.some(({ end }) => end.lacksConfirmation && end.isSecondPlay)).toBe(false);
});
