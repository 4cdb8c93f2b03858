import { expect, test } from "vitest";
import { type AfterFailedCall, type FailedCall, retryWaitMs } from "./failed-call.ts";

const place = "bank: POST /payouts";
const LOST: FailedCall = { place, isReplyLost: true, callsLeft: 0, at: 0, steps: { atFault: 1, atResponse: 1 } };
const CALL = { at: { place } };
const UNSEEN: AfterFailedCall = { observed: [CALL], timers: undefined, comesBackMs: 0, isWrong: false };

test("a service that shows no timers gets real time after a failed call, even if its client has retried", () => {
  expect(retryWaitMs(LOST, UNSEEN)).toBe(11_000);
  expect(retryWaitMs(LOST, { ...UNSEEN, observed: [CALL, CALL] })).toBe(11_000);
  expect(retryWaitMs(LOST, { ...UNSEEN, comesBackMs: 40_000 })).toBe(40_000);
  expect(retryWaitMs({ ...LOST, isReplyLost: false }, UNSEEN)).toBe(6_000);
  expect(retryWaitMs({ ...LOST, isReplyLost: false }, { ...UNSEEN, isWrong: true })).toBe(11_000);
});

test("the wait ends when the service has retried, in its request or later", () => {
  expect(retryWaitMs({ ...LOST, steps: { atFault: 1, atResponse: 2 } }, { ...UNSEEN, observed: [CALL, CALL] })).toBe(0);
  expect(retryWaitMs(LOST, { ...UNSEEN, observed: [CALL, { at: { place, isLate: true } }] })).toBe(0);
});

test("the call for the next item of a list is no retry", () => {
  const observed = [CALL, { at: { place, isLate: true as const } }];
  expect(retryWaitMs({ ...LOST, callsLeft: 1 }, { ...UNSEEN, observed })).toBe(11_000);
});

test("a service that shows its timers gets real time only if a loop may hold the retry of a lost reply", () => {
  const looping = { ...UNSEEN, timers: [{ leftMs: 200 }] };
  expect(retryWaitMs(LOST, looping)).toBe(6_000);
  expect(retryWaitMs(LOST, { ...looping, observed: [CALL, CALL] })).toBe(0);
  expect(retryWaitMs({ ...LOST, isReplyLost: false }, looping)).toBe(0);
  expect(retryWaitMs(LOST, { ...UNSEEN, timers: [{ leftMs: 60_000 }] })).toBe(0);
});
