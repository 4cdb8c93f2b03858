import { expect, test } from "vitest";
import { sketchedRequests } from "../../../dev/testing/recording-sketch.ts";
import { changedRows } from "../../play/state/checkpoint.ts";
import { AGES, afterTime } from "./passed-time.ts";

const [TOKEN, CHARGE] = ["f3a9c1d27b6e4058", "7c1e0b5a92d84f63"];
const until = "1970-01-01T00:07:31Z";

test("time passes for a table that is only named like sessions, and not for the sessions of the test", () => {
  const all = sketchedRequests([
    { path: "/login", reply: { token: TOKEN }, writes: { sessions: { id: "1", until } } },
    { path: "/charge", token: TOKEN, reply: { id: CHARGE }, writes: { charging_sessions: { id: CHARGE, until } } },
    { path: `/charge/${CHARGE}/meter`, token: TOKEN },
  ]);
  const [first, now] = [all[0].before, all[2].after];
  const aged = changedRows(now, afterTime(now, first, AGES[0].ms, all));
  expect(aged.map(({ place }) => place)).toEqual(["charging_sessions"]);
});
