import { expect, test } from "vitest";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import { ruleOfLongerTimeout, timeoutTrials } from "./timeout-trials.ts";

const call = (path: string, isLate?: true): ObservedStep => ({
  at: { kind: "call", place: "bank", ...(isLate && { isLate }) },
  path,
  tables: [],
  isDurable: true,
});

/** Lists each planned trial by the rule that skips it, or else by how long it delays the response. */
function planned(points: ObservedStep[], { isQuick = true, triesJob = true, outwaitedBy = "" } = {}) {
  const outwaited = new Map(outwaitedBy ? [["bank /a", outwaitedBy]] : []);
  return timeoutTrials({ member: "pay", points }, { isQuick, triesJob }, outwaited).map(
    ({ settledBy, steps: [step] }) => settledBy?.id ?? (step?.do === "fail" && step.fault.holdsMs),
  );
}

test("repeated-call holds for a further call to an endpoint, but not for another path or for the job", () => {
  expect(planned([call("/a"), call("/a"), call("/b"), call("/a", true)])).toEqual([
    6_000,
    "repeated-call",
    6_000,
    6_000,
  ]);
});

test("a route that shares its job still gets the timeouts of its handler", () => {
  expect(planned([call("/a"), call("/b", true)], { triesJob: false })).toEqual([6_000, "shared-job"]);
});

test("a full run waits long, unless another request has outwaited the endpoint", () => {
  const holds = ["", "pay", "refund"].flatMap((outwaitedBy) => planned([call("/a")], { isQuick: false, outwaitedBy }));
  expect(holds).toEqual([35_000, 35_000, 6_000]);
});

test("longer-timeout holds only for a trial in which the service outwaited its provider", () => {
  expect(ruleOfLongerTimeout({ hasOutwaitedProvider: true })?.id).toBe("longer-timeout");
  expect([{}, undefined].map(ruleOfLongerTimeout)).toEqual([undefined, undefined]);
});
