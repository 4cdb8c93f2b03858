import { expect, test } from "vitest";
import { sketchedRequests } from "../../../dev/testing/recording-sketch.ts";
import { implied } from "../../../model/run/candidates.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { CandidateLog } from "../../play/candidate-log.ts";
import { whyNoOldKey } from "../columns/expiry/retention-trials.ts";
import { whyNoKey, whyNoOtherPayload } from "../columns/payload/without-key.ts";
import { ruleOfReplica } from "../columns/retry/other-replica.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { type Unplayed, unsettled } from "./unplayed.ts";

const [plain, withId, keyed] = sketchedRequests([
  { path: "/pay" },
  { path: "/pay", body: { request_id: "a1b2c3d4e5f6a7b8" } },
  { path: "/pay", key: "first" },
]);
const routeOf = (request: object, run: object) => ({ request, run }) as JourneyRoute;
const idOf = (why: Unplayed | undefined) => (typeof why === "string" ? "open" : why?.id);

test("each item of a list is played, settled, or open", () => {
  const gaps: CellGap[] = [];
  const route = routeOf(plain, { candidates: new CandidateLog(gaps, String) });
  const items = [implied("rule", ""), undefined, undefined].map((rule, at) => ({ rule, id: String(at) }));
  expect(unsettled(route, items, { situation: "user", most: 1, what: "", idOf: ({ id }) => id })).toEqual([items[1]]);
  expect(gaps.map(({ candidate, kind }) => `${candidate} ${kind}`)).toEqual(["0 implied", "2 limit"]);
});

test.for([
  ["fixed-event", { ...withId, onceBy: "event" }, "changes-nothing"],
  ["open", { ...withId, onceBy: "event", isSigned: true }, "changes-nothing"],
  ["always-new", withId, "runs-again"],
  ["no-client-key", plain, "changes-nothing"],
  ["open", withId, "changes-nothing"],
] as const)(
  "fixed-event, always-new, and no-client-key need evidence that there is no key: %s %#",
  ([id, request, effect]) => {
    expect(idOf(whyNoKey(routeOf(request, { facts: { repeat: { effect } } })))).toBe(id);
  },
);

test("a used link with another password is untested, and a link alone has no other payload", () => {
  const link = "3f2b8c1e-5a47-4d90-b6e3-7c1d9a0f4e52";
  const requests = sketchedRequests([
    { path: "/claim", body: { link, password: "first" } },
    { path: "/claim", body: { link } },
    { path: "/name", body: { first: "Ann", last: "Lee" } },
  ]);
  const whys = requests.map((one) =>
    whyNoOtherPayload(routeOf({ ...one, request: { ...one.request, method: "PUT" } }, { facts: {} })),
  );
  expect(whys.map(idOf)).toEqual(["open", "no-client-key", "no-client-key"]);
});

test("no-key-to-expire excuses neither a key in memory nor a key that was not found", () => {
  const whyOf = (request: object, losesMemory = false) =>
    idOf(whyNoOldKey({ ...routeOf(request, { facts: {}, hasFailed: () => false }), plays: { losesMemory } as never }));
  expect([whyOf(plain, true), whyOf(keyed, true), whyOf(keyed)]).toEqual(["no-key-to-expire", "open", undefined]);
  expect([whyOf(withId), whyOf({ ...plain, onceBy: "event" })]).toEqual(["open", "open"]);
});

test("bound-to-replica needs a refusal of the first request", () => {
  expect([["POST /pay"], []].map((open) => ruleOfReplica({ open })?.id)).toEqual(["bound-to-replica", undefined]);
});
