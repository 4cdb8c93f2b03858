import { expect, test } from "vitest";
import { answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { poisonDoesNotBlock } from "./poison-does-not-block.ts";

const POISON = { operation: "poison", key: "poison", payload: { kind: "invalid" }, condition: "fails" } as const;
const NEXT = { operation: "next", key: "next" };

const receiver = () => new HistorySketch().receiver();

test("a message after one that always fails must be processed", () => {
  const processed = receiver().attempt(POISON, 0, 20, answer(500)).attempt(NEXT, 30, 50).build();
  expect(poisonDoesNotBlock.check(processed)).toEqual({ result: "pass", checked: 1 });
  const blocked = receiver().attempt(POISON, 0, 20, answer(500)).attempt(NEXT, 30, 5_000, lost).build();
  expect(poisonDoesNotBlock.check(blocked)).toMatchObject({
    result: "fail",
    violations: [{ harm: "stuck", attempts: ["a1", "a2"] }],
  });
});

test("a message before it, and requests of clients, are not judged", () => {
  const before = receiver().attempt(NEXT, 0, 20, lost).attempt(POISON, 30, 50, answer(500)).build();
  expect(poisonDoesNotBlock.check(before)).toMatchObject({ result: "skip", excused: false });
  const ofClients = new HistorySketch().attempt(POISON, 0, 20, answer(500)).attempt(NEXT, 30, 50, lost).build();
  expect(poisonDoesNotBlock.check(ofClients)).toMatchObject({ result: "skip", excused: true });
});

test("a message that is processed counts, even shortly after a fault", () => {
  const afterFault = () => receiver().paused(0, 0, 10).attempt(POISON, 20, 30, answer(422));
  expect(poisonDoesNotBlock.check(afterFault().attempt(NEXT, 40, 50).build())).toEqual({ result: "pass", checked: 1 });
  expect(poisonDoesNotBlock.check(afterFault().attempt(NEXT, 40, 50, lost).build())).toMatchObject({ result: "skip" });
});

test("a consumer that rejected the bad message passes if an acknowledgement comes only after the run", () => {
  const open = (status: number) => receiver().attempt(POISON, 0, 20, answer(status)).attempt(NEXT, 30, null).build();
  expect(poisonDoesNotBlock.check(open(422))).toMatchObject({ result: "skip", excused: false });
  expect(poisonDoesNotBlock.check(open(503))).toMatchObject({ result: "fail" });
});
