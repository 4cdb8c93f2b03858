import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import { redelivered } from "./redelivery.ts";

const eventOf = (body: object, headers: [string, string][] = []) =>
  exactRequest("POST", "/hook", headers, Buffer.from(JSON.stringify(body)));

test("a new delivery has a later attempt, and the same event", () => {
  const event = { id: "evt_1", created: 1_700_000_000, data: { attempt_count: 1 } };
  const again = redelivered(eventOf({ ...event, attempt: 1, sentAt: 1_700_000_000 }, [["X-Retry-Num", "0"]]), true);
  expect(JSON.parse(again.body)).toEqual({ ...event, attempt: 2, sentAt: 1_700_000_001 });
  expect(again.headers["x-retry-num"]).toBe("1");
});

test("an event without an id keeps the time in its body", () => {
  const event = eventOf({ delivered_at: "2030-01-02T03:04:05Z" });
  expect(redelivered(event, false)).toBe(event);
});
