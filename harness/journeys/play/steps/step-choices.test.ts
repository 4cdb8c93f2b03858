import { expect, test } from "vitest";
import type { HandlerPoint, ObjectStep } from "../../../model/run/trial-plan.ts";
import {
  actionOf,
  awaitsEarlierJob,
  callsInDoubtOf,
  faultStepOf,
  replicaOfDelivery,
  replicaOfRival,
} from "./step-choices.ts";

const write: HandlerPoint = { kind: "write", place: "orders" };
const call: HandlerPoint = { kind: "call", place: "bank" };
const inJob: HandlerPoint = { ...write, isLate: true };

test("a competitor goes to the other replica, and after a statement to the paused one", () => {
  expect([replicaOfRival(0), replicaOfRival("worker", false)]).toEqual([1, 1]);
  expect([0, 1, "worker"].map((paused) => replicaOfRival(paused, true))).toEqual([0, 1, 0]);
});

test("only a repeat changes its replica", () => {
  expect([replicaOfDelivery("repeat", 0), replicaOfDelivery("repeat", 1), replicaOfDelivery("clean", 1)]).toEqual([
    0, 1, 0,
  ]);
});

test("only the fault of a handler waits for the job of an earlier request", () => {
  const fail = (at: HandlerPoint): ObjectStep => ({ do: "fail", member: "a", fault: { id: "kill", at } });
  const deliver: ObjectStep = { do: "deliver", members: ["a"] };
  expect(awaitsEarlierJob(fail(write), deliver)).toBe(true);
  expect(awaitsEarlierJob(fail(inJob), deliver)).toBe(false);
  expect(awaitsEarlierJob(fail(write), undefined)).toBe(false);
});

test.each([
  [{ id: "kill", at: write }, "cut", "kill-replica", ["mail"]],
  [{ id: "kill", at: call }, "cut", "kill-replica", ["mail"]],
  [{ id: "kill", at: inJob }, "cut", "kill-worker", ["mail"]],
  [{ id: "reply-lost", at: write }, "cut", "reply-lost", ["mail"]],
  [{ id: "reply-lost", at: call }, "cut", "processor", ["bank"]],
  [{ id: "reply-lost", form: "timeout", at: call }, "go", "processor", ["bank"]],
  [{ id: "call-failed", at: call }, "fail", "processor", []],
  [{ id: "call-failed", form: "decline", at: call }, "decline", "processor", []],
  [{ id: "call-failed", form: "throttle", at: call }, "throttle", "processor", []],
  [{ id: "write-refused", at: write }, "fail", "write-refused", ["mail"]],
  [{ id: "write-refused", form: "deadlock", at: write }, "deadlock", "write-refused", ["mail"]],
] as const)("%j acts as %s, is recorded as %s, and leaves %j in doubt", (fault, action, step, calls) => {
  expect(actionOf(fault)).toBe(action);
  expect(faultStepOf(fault, "one").fault).toBe(step);
  expect(callsInDoubtOf(fault.id, fault.at, ["mail"])).toEqual(calls);
});
