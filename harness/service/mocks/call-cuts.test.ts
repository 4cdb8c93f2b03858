import { expect, test } from "vitest";
import { CallCuts } from "./call-cuts.ts";
import type { SeenCall } from "./seen-call.ts";

const CUT = { site: "POST /send at mail", position: "before", holds: false, withinMs: 60_000 } as const;

function mailOf(operation: number): SeenCall {
  const call = { dependency: "mail", route: "POST /send", noun: "call", replica: null, worker: "mailer" };
  return { ...call, names: [`token${Math.random()}`, `ip00000000-w${operation}`] } as Partial<SeenCall> as SeenCall;
}

test("a cut fails the n-th call of one operation, once, while the jobs of others call too", async () => {
  const cuts = new CallCuts();
  await cuts.pass(mailOf(1), "before");
  const armed = cuts.arm({ ...CUT, nth: 2 });
  const results = [];
  for (const operation of [2, 1, 2]) results.push(await cuts.pass(mailOf(operation), "before"));
  expect([results, await armed]).toEqual([["go", "fail", "go"], { replica: null, worker: "mailer" }]);
});

test("a cut that no call meets says so", async () => {
  expect(await new CallCuts().arm({ ...CUT, withinMs: 1 })).toBeNull();
});
