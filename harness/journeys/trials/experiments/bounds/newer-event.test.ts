import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import { newerThan } from "./newer-event.ts";

const eventOf = (body: object) => exactRequest("POST", "/hook", [], Buffer.from(JSON.stringify(body)));
const STEADY = { card: 7, plan: { start: 1_600_000_000 }, user_id: 1_500_000_000, ends: "9000-01-01T00:00:00Z" };

test.each([
  [{ n: 4 }, { n: 9 }, { n: 10 }],
  [{ t: 1_700_000_000 }, { t: 1_700_000_060 }, { t: 1_700_000_061 }],
  [{ t: 1_700_000_000_500 }, { t: 1_700_000_000_500 }, { t: 1_700_000_001_500 }],
  [{ paused: "2020-01-01T00:00:00Z" }, { resumed: "2020-02-01T00:00:00Z" }, { paused: "2020-02-01T00:00:01Z" }],
  [{ id: 55 }, { id: 56 }, { id: 55 }],
  [
    { on: 0, status: 2, actor_id: 7 },
    { on: 1, status: 3, actor_id: 8 },
    { on: 0, status: 2, actor_id: 7 },
  ],
  [
    { v: "v3", day: "2020-01-01" },
    { v: "v4", day: "2020-01-31" },
    { v: "v5", day: "2020-02-01" },
  ],
  [STEADY, STEADY, STEADY],
])("the event %j comes after %j as %j", (own, later, expected) => {
  expect(JSON.parse(newerThan({ request: eventOf(own), key: "55" }, eventOf(later)).body)).toEqual(expected);
});
