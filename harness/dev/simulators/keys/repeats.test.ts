import { expect, test } from "vitest";
import { tryLateRepeats } from "../../../journeys/trials/columns/retry/late-repeats.ts";
import { tryOtherReplica } from "../../../journeys/trials/columns/retry/other-replica.ts";
import { learnRepeat, tryRepeat } from "../../../journeys/trials/columns/retry/repeats.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";
import { type Case, candidatesOf, PAY, type Setting, shopRoute } from "./shop-route.ts";

const KEYLESS = { test: [{ path: "/pay", body: { amount: 5 } }] };
const repeat = { effect: "runs-again" };
const TWICE = "repeat A, A → 1";

test.for<[string, Setting, string]>([
  ["a replay under a key", {}, "same-response 200"],
  ["a replay without a key", { ...KEYLESS, identify: () => "all" }, "changes-nothing 200"],
  ["an empty success", { identify: () => "", pay: ({ has }) => (has("payments") ? 204 : {}) }, "changes-nothing 204"],
  ["a refusal", { ...KEYLESS, pay: ({ has }) => (has("payments") ? 409 : {}) }, "refused 409"],
  ["a second effect under a key", { identify: () => "" }, "runs-again 200"],
])("the baseline of a repeat recognises %s", async ([, setting, expected]) => {
  const { route } = shopRoute(setting);
  const { run } = route;
  await learnRepeat(route);
  expect(`${run.facts.repeat?.effect} ${run.facts.repeat?.status}`).toBe(expected);
});

test.for([
  ["the same JSON in another order", '{"a": 1, "id": 9007199254740993}', "same-response"],
  ["another value", '{"id":9007199254740993,"a":2}', "changes-nothing"],
  ["another 64-bit id", '{"id":9007199254740992,"a":1}', "changes-nothing"],
] as const)("a replay with %s is told by its content", async ([, later, effect]) => {
  const { route } = shopRoute({});
  const { of } = route.baselines;
  route.baselines.of = async (sent) => {
    const baseline = await of(sent);
    const texts = ['{"id":9007199254740993,"a":1}', later];
    for (const [at, outcome] of baseline.play.outcomes.entries())
      Object.assign(outcome ?? {}, { body: { text: texts[at], bytes: texts[at]?.length } });
    return baseline;
  };
  await learnRepeat(route);
  expect(route.run.facts.repeat?.effect).toBe(effect);
});

test.for<[string, Setting, string | undefined]>([
  ["an amount must take effect once", { pay: () => ({ amount: 5, note: "a" }) }, "provider"],
  ["a row without an amount may repeat", { pay: () => ({ note: "a" }) }, undefined],
  ["a request with a new call may repeat", { callsBank: true }, undefined],
  ["the owner's answer holds", { facts: { answer: "allowed" } }, undefined],
])("beside a call that the provider replays, %s", async ([, setting, onceBy]) => {
  const { route } = shopRoute({ ...KEYLESS, ...setting });
  const { of } = route.baselines;
  route.baselines.of = async (sent) => ({
    ...(await of(sent)),
    points: sent.flatMap(() => sketchedHandler("call bank").points),
  });
  await learnRepeat(route);
  expect(route.requests.named(route.name).onceBy).toBe(onceBy);
});

test.for<Case>([
  ["a harmless repeat gets one trial, even without a key", KEYLESS, [TWICE]],
  ["a request that may run again gets no trial", { ...KEYLESS, facts: { repeat } }, []],
  ["a key that has run twice must pass six trials", { facts: { repeat } }, Array(6).fill(TWICE)],
  [
    "a route that was safe is repeated until it fails",
    { ...KEYLESS, facts: { repeat, wasSafe: true }, review: { level: "failure" } },
    [TWICE],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryRepeat, setting)).toEqual(lines));

const LATER = { test: [PAY, { path: "/carts" }, { path: "/signup" }] };
const after = (...numbers: number[]) => numbers.map((one) => `repeat A (after #${one}) → 0`);
const UNSENT = "retry open: no late repeat was sent: the service keeps state in memory";
const plays = { losesMemory: true };

test.for<Case>([
  ["a late repeat follows the request and each later write", LATER, after(1, 2, 3)],
  ["an event without a key gets late repeats", { ...KEYLESS, request: { onceBy: "event" } }, after(1)],
  ["a request that may run again gets no late repeat", KEYLESS, []],
  [
    "a quick run spares the writes that a repeat does not read",
    { ...LATER, isQuick: true },
    [...after(1, 3), "retry unread-writes"],
  ],
  ["state in memory leaves each later write open", { ...LATER, plays, isQuick: true }, [UNSENT, UNSENT]],
  [
    "state in memory leaves the end of a job open",
    { plays, request: { steps: sketchedHandler("insert a, job, update a").points } },
    [UNSENT],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryLateRepeats, setting)).toEqual(lines));

test("a cut of the late repeats keeps the end of the test, and leaves the rest open", async () => {
  const later = Array.from({ length: 40 }, (_, at) => ({ path: `/${"a".repeat(at + 1)}` }));
  const setting = { test: [PAY, ...later], request: { steps: [] } };
  const lines = await candidatesOf(tryLateRepeats, { ...setting, isQuick: true });
  expect(lines.slice(38)).toEqual([...after(39, 41), "retry open: this run tries at most 40 late repeats"]);
  expect((await candidatesOf(tryLateRepeats, setting)).slice(38)).toEqual(after(39, 40, 41));
});

const LEFT_OUT = { learnt: { replicas: 1 } };

test.for<Case>([
  ["replicas that all take part need no further retry", {}, []],
  [
    "a replica that is left out gets the retry of an event",
    { ...LEFT_OUT, ...KEYLESS, request: { onceBy: "event" } },
    [TWICE],
  ],
  ["a replica that refuses the first request is settled", { ...LEFT_OUT, pay: () => 401 }, ["retry bound-to-replica"]],
  ["a failed repeat is not sent to another replica", { ...LEFT_OUT, hasFailedRepeat: true }, []],
  [
    "a repeat that has failed only in part is sent to another replica",
    { ...LEFT_OUT, hasFailedRepeat: true, isRepeatPartlyRight: true },
    [TWICE],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryOtherReplica, setting)).toEqual(lines));

test("the retry for a replica that is left out crosses the replicas", async () => {
  const { route, tried } = shopRoute(LEFT_OUT);
  await tryOtherReplica(route, { isQuick: true, triesJob: false, share: async () => {} }, []);
  expect(tried).toMatchObject([{ crossesReplicas: true }]);
});
