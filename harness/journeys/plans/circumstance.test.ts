import { expect, test } from "vitest";
import { AFTER_ALL_WORK, type TrialFamily } from "../../model/run/trial-identity.ts";
import type { HandlerFault, HandlerPoint } from "../../model/run/trial-plan.ts";
import { circumstanceOf } from "./circumstance.ts";
import { faultTrial, sequenceTrial } from "./route-plans.ts";

const COMMIT: HandlerPoint = { kind: "commit", place: "posts", nth: 1 };
const SAVE: HandlerPoint = { kind: "write", place: "redis (set)", nth: 1 };
const READ: HandlerPoint = { kind: "read", place: "authors", nth: 1 };
const POINTS = [COMMIT, SAVE, READ].map((at) => ({ at, tables: [], isDurable: at !== READ }));
const MIDWAY = "after 1 of 2 commits and calls";

test.each<[HandlerFault, string]>([
  [{ id: "write-refused", at: SAVE }, MIDWAY],
  [{ id: "kill", at: SAVE }, MIDWAY],
  [{ id: "reply-lost", at: COMMIT }, MIDWAY],
  [{ id: "kill", at: SAVE, isAfter: true }, AFTER_ALL_WORK],
  [{ id: "write-refused", at: READ }, AFTER_ALL_WORK],
  [{ id: "response-lost", at: { kind: "response", place: "A" } }, AFTER_ALL_WORK],
])("the fault %j comes %s", (fault, circumstance) => {
  expect(circumstanceOf(faultTrial("A", fault), { family: "fault", name: "" }, POINTS)).toBe(circumstance);
});

test.each<[TrialFamily, string, string, boolean]>([
  ["lease", "an expired lease before a write to posts", "an expired lease before a commit of keys", true],
  ["lease", "an expired lease before a write to posts", "an expired lease and an error at a write to posts", false],
  ["late-repeat", "a repeat after POST /cancel", "a repeat after PUT /posts", true],
  ["late-repeat", "a repeat after POST /cancel", "a repeat on another replica", false],
  ["other-payload", "its key with another amount", "its key with another text", true],
])("in the family %s, %s has the circumstance of %s: %s", (family, first, second, isSame) => {
  const [one, other] = [first, second].map((name) =>
    circumstanceOf(sequenceTrial("repeat", ["A", "A"]), { family, name }, POINTS),
  );
  expect(one === other).toBe(isSame);
});
