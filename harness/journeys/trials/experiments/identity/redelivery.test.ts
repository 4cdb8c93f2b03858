import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import { redelivered, withRetryHeaders } from "./redelivery.ts";

const eventOf = (body: object, headers: [string, string][] = []) =>
  exactRequest("POST", "/hook", headers, Buffer.from(JSON.stringify(body)));

test("a new delivery has a later attempt, and the same event", () => {
  const event = { id: "evt_1", created: 1_700_000_000, data: { attempt_count: 1 } };
  const again = redelivered(eventOf({ ...event, attempt: 1, sentAt: 1_700_000_000 }, [["X-Retry-Num", "0"]]), true);
  expect(JSON.parse(again.body)).toEqual({ ...event, attempt: 2, sentAt: 1_700_000_001 });
  expect(again.headers["x-retry-num"]).toBe("1");
});

test("a retry has the marks that its sender documents, although the first delivery lacks them", () => {
  const marksOf = (...headers: [string, string][]) => withRetryHeaders(eventOf({}, headers)).headers;
  expect(marksOf(["X-Slack-Signature", "v0=1"])).toMatchObject({ "x-slack-retry-num": "1" });
  expect(marksOf(["Upstash-Retried", "0"])).toEqual({ "upstash-retried": "1" });
  expect(marksOf(["X-Signature", "1"])).toEqual({ "x-signature": "1" });
  const again = redelivered(eventOf({ events: [{ deliveryContext: { isRedelivery: false }, isTest: false }] }), false);
  expect(JSON.parse(again.body).events).toEqual([{ deliveryContext: { isRedelivery: true }, isTest: false }]);
});

test("an event without an id keeps the time in its body", () => {
  const event = eventOf({ delivered_at: "2030-01-02T03:04:05Z" });
  expect(redelivered(event, false)).toBe(event);
});
