import { expect, test } from "vitest";
import type { CellGap } from "../../../../model/run/scorecard.ts";
import { CandidateLog } from "../../../play/candidate-log.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { Explored } from "./explore.ts";
import { noteUnplayedLines, noteUnreached } from "./open-states.ts";

const [PAY, SHIP] = ["pay", "ship"].map((shape) => ({ request: { shape }, peers: [] }));
const lineAt = (line: number) => ({ after: [], steps: {}, line });
const ORDERS = {
  explorer: { kind: { name: "orders", actions: [PAY, SHIP] } },
  check: { unchecked: [[PAY], [SHIP], []].map((actions, at) => ({ line: lineAt(at + 1), cause: "of this", actions })) },
} as unknown as Explored;

function payRoute({ isNamed = false, updatesSnapshots = false } = {}) {
  const gaps: CellGap[] = [];
  const request = { route: "POST /pay", shape: "pay", changes: [] };
  const target = { updatesSnapshots, file: { journeys: { smoke: { states: { loans: [lineAt(9)] } } } } };
  const facts = { journey: "smoke", snapshot: { name: "a.yaml" } };
  const run = { facts, candidates: new CandidateLog(gaps, String) };
  return { gaps, route: { request, all: [request], run, service: { target }, isNamed } as unknown as JourneyRoute };
}

test.each([
  [{}, ["lines 1, 3", "line 9"]],
  [{ isNamed: true }, ["line 1"]],
  [{ updatesSnapshots: true }, []],
])("with %j, the lines that keep a route from passing are %j", (options, lines) => {
  const { route, gaps } = payRoute(options);
  noteUnplayedLines(route, [ORDERS], [route]);
  expect(gaps).toMatchObject(
    lines.map((one) => ({ kind: "undecided", reason: expect.stringContaining(`delete ${one} of a.yaml`) })),
  );
});

test.each([
  [1, PAY, 1],
  [2, PAY, 0],
  [9, SHIP, 1],
])("a search that is complete to %i steps, with a state after %j, leaves %i candidates open", (depth, action, open) => {
  const { route, gaps } = payRoute();
  const search = { bound: "40 states", depth, states: [{ state: { path: [{ step: { action } }] } }] };
  noteUnreached(route, [{ ...ORDERS, search } as unknown as Explored], "races");
  expect(gaps).toMatchObject(
    Array(open).fill({ situation: "races", kind: "limit", candidate: "the further states of orders" }),
  );
});
