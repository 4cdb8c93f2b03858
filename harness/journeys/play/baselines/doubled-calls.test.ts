import { expect, test } from "vitest";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { doubledCallsIn } from "./doubled-calls.ts";

const call = (path: string, cells = {}): StateChange => ({ place: `POST ${path} at bank`, kind: "call", cells });
const charge = (amount = "1200") => call("/charges", { amount });

test("a second equal call is found in either play", () => {
  const [once, twice] = [[charge()], [charge(), charge()]];
  expect(doubledCallsIn(once, twice, {})).toEqual([{ call: charge(), usual: 1 }]);
  expect(doubledCallsIn(twice, once, {})).toEqual([{ call: charge(), usual: 1 }]);
});

test.each([call("/samples"), call("/token"), charge("30")])("a call that one play lacks is not doubled: %j", (rare) => {
  expect(doubledCallsIn([charge(), rare], [charge()], {})).toEqual([]);
});
