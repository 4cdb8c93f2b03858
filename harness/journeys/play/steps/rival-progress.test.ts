import { expect, test } from "vitest";
import type { TimedStep } from "../background/pauses.ts";
import { loopOf } from "./rival-progress.ts";

const step = (name: string, value: string, result: string): TimedStep => ({
  name,
  kind: name,
  afterMs: 0,
  ended: { identity: `${name} ${value}`, result },
});
const read = step("select", "1", "SELECT 1");
const refused = step("set nx", "a", "null");

test("a statement that comes again with its values and its result is a loop, whatever those values are", () => {
  const other = step("set nx", "b", "null");
  expect(loopOf("pay", [read, refused, refused])).toBeDefined();
  expect(loopOf("pay", [read, other, other, other])).toBe(loopOf("pay", [read, refused, refused]));
});

test.each([
  ["takes two locks", [step("set nx", "a", "OK"), step("set nx", "b", "OK")]],
  ["gets its lock at the second try", [refused, step("set nx", "a", "OK")]],
  ["gives up its lock and goes on", [refused, refused, read]],
  ["meets a poll of the queue", [refused, refused].map((one) => ({ ...one, isHousekeeping: true as const }))],
])("a request that %s is in no loop", (_, sent) => {
  expect(loopOf("pay", sent)).toBeUndefined();
});

test("a loop of another request, or after other results, is another loop", () => {
  const loop = loopOf("pay", [read, refused, refused]);
  expect(loopOf("refund", [read, refused, refused])).not.toBe(loop);
  expect(loopOf("pay", [step("select", "1", "SELECT 0"), refused, refused])).not.toBe(loop);
});
