import { expect, test } from "vitest";
import type { Event } from "../../model/run/event.ts";
import { CallLog } from "../../service/mocks/call-log.ts";
import { CallPlans } from "../../service/mocks/call-plans.ts";
import { LateCalls } from "../../service/mocks/late-calls.ts";
import { awaitCalls } from "./record-calls.ts";
import type { Stage } from "./stage.ts";

/** An environment whose jobs call a dependency, and have been silent for long. */
function silentEnvironment() {
  const [log, plans] = [new CallLog(true, () => true), new CallPlans()];
  plans.late = { delayMs: 0, unnamed: new Set(), background: new Set() };
  plans.lesson = { late: plans.late, endedAt: 0, footprints: () => ({}) };
  const events: Event[] = [];
  const stage = {
    name: "calm",
    target: { file: { operations: {} } },
    running: { dependencies: { log, plans, late: new LateCalls(log, plans), facts: {} } },
    journal: { record: (event: Event) => events.push(event) },
    now: () => 0,
    secrets: [],
  } as unknown as Stage;
  const call = (): void => {
    const route = { dependency: "mail", route: "POST /send", noun: "call", isGuarded: false };
    const seen = log.add({ ...route, key: null, digest: "", replica: 0, names: [] });
    seen.result = "executed";
    log.end(seen);
  };
  return { stage, call, events };
}

test.each([
  { isWorking: true, calls: 1, isSettled: false },
  { isWorking: true, calls: 0, isSettled: true },
  { isWorking: false, calls: 1, isSettled: true },
])(
  "a silence was a slow backlog only if writes and calls go on after it: %j",
  async ({ isWorking, calls, isSettled }) => {
    const { stage, call, events } = silentEnvironment();
    const record = await awaitCalls(stage);
    if (calls > 0) call();
    record(isWorking);
    expect(events).toMatchObject([{ type: "calls", outbound: { calls: { length: calls }, late: { isSettled } } }]);
  },
);
