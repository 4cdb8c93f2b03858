import { expect, test } from "vitest";
import { type Claim, HeldNews } from "./held-news.ts";
import type { StripeEvent } from "./news-feed.ts";

const [ANN, BEN] = ["ip00000000-w000000100000001", "ip00000000-w000000100000002"];
const KEY = "5b1f0c52-8f6e-4a52-9d35-0c1f5a1b2c3d";

function eventOf(id: string): StripeEvent {
  const request = () => ({ method: "POST", path: "/hooks", headers: {}, body: id });
  return { id, type: "refund.created", objectId: "re_1", request };
}

function heldWith(...calls: readonly (readonly [event: string, names: readonly string[], made?: string])[]): HeldNews {
  const held = new HeldNews();
  for (const [at, [event, names, id]] of calls.entries())
    held.add({ events: [eventOf(event)], payments: [] }, { dependency: "stripe", names, made: { id }, at });
  return held;
}

const taken = (held: HeldNews, claim: Partial<Claim>): readonly string[] =>
  held.take({ names: [], response: "", untilMs: Infinity, ...claim }).events.map(({ id }) => id);

test("an operation gets the events of its calls once and in order, by its marker, its key, or the id in its response", () => {
  const held = heldWith(["by id", [], "re_3Nabc0123456789"], ["other", [BEN]], ["by key", [KEY]], ["by marker", [ANN]]);
  const claim = { names: [ANN, KEY], response: '{"refund":"re_3Nabc0123456789"}' };
  expect(taken(held, claim)).toEqual(["by id", "by key", "by marker"]);
  expect([taken(held, claim), held.unclaimed().events]).toEqual([[], 1]);
});

test("an id that operations share gives none of them the events of another", () => {
  const held = heldWith(["marked", [BEN], "cus_0123456789abc"], ["only named", ["0123456789abc"]]);
  expect(taken(held, { names: [ANN], response: '{"customer":"cus_0123456789abc"}' })).toEqual([]);
});

test("a call after the response stays unclaimed, also when it is forgotten", () => {
  const held = heldWith(["of a job", [ANN]]);
  expect(taken(held, { names: [ANN], untilMs: 0 })).toEqual([]);
  held.forgetBefore(Infinity);
  expect([taken(held, { names: [ANN] }), held.unclaimed().events]).toEqual([[], 1]);
});
