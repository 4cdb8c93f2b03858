import { expect, test } from "vitest";
import { answer } from "../../dev/testing/history-builder.ts";
import type { FollowUp } from "./follow-up.ts";
import { FollowUpSender, type Timing } from "./follow-up-sender.ts";

const SESSIONS = { version: 0, loginOf: () => undefined, renew: async () => undefined };
const request = () => ({ method: "POST", path: "/", headers: {}, body: "" });
const named = (name: string, caller: string | null = null): FollowUp => ({ name, ids: [], caller, request });
const ALL = { ordered: [named("created"), named("paid")], returns: [named("back", "alice")] };

/** `statuses` lists, for each message name, the statuses that its deliveries get before they get 200. */
async function sentBy(sender: FollowUpSender, statuses: Record<string, number[]>, timing: Timing = "events-first") {
  const names: string[] = [];
  const send = async ({ name }: FollowUp) => {
    names.push(name);
    return answer(statuses[name]?.shift() ?? 200);
  };
  const isWhole = await sender.sendAll(ALL, timing, { send, pausesMs: [0, 0], signal: new AbortController().signal });
  return [names.join(" "), isWhole];
}

function ofLoad(): FollowUpSender {
  const sender = new FollowUpSender(SESSIONS);
  sender.stopLearning();
  return sender;
}

test("an event comes again until it gets a 2xx, and a browser stops at a redirect", async () => {
  const sent = await sentBy(ofLoad(), { created: [500, 302], back: [503, 302] });
  expect(sent).toEqual(["created created created paid back back", true]);
});

test("a delivery that failed comes again although its twin was acknowledged, and a request does not", async () => {
  const [names] = await sentBy(ofLoad(), { paid: [500], back: [400] }, "racing");
  expect(names).toBe("created created back back paid paid paid");
});

test("an event that is never acknowledged is counted, and ends its operation", async () => {
  const sender = ofLoad();
  expect(await sentBy(sender, { created: [500, 500, 500] })).toEqual(["created created created", false]);
  expect([sender.counts.unacknowledged, sender.lastRefusal]).toEqual([1, "created got 500"]);
});

test("a refusal ends a request only if a sample got it too", async () => {
  const sender = new FollowUpSender(SESSIONS);
  for (const back of [[200], [410]]) await sentBy(sender, { back });
  sender.stopLearning();
  expect(await sentBy(sender, { back: [409, 410] })).toEqual(["created paid back back", true]);
});

test("a type that every sample refused is sent once, and nothing is expected of it", async () => {
  const sender = new FollowUpSender(SESSIONS);
  await sentBy(sender, { created: [400, 400, 400] });
  sender.stopLearning();
  expect(await sentBy(sender, { created: [400] }, "return-first")).toEqual(["back created paid", true]);
  expect([...sender.unwanted.keys()]).toEqual(["created"]);
});
