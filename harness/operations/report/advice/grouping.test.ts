import { expect, test } from "vitest";
import type { Ingredient } from "../../../model/run/recipe.ts";
import { candidatesOf } from "./candidates.ts";
import type { DiagnosedViolation } from "./diagnosed-violation.ts";
import { causesOf } from "./grouping.ts";

const SHIPMENT = { call: { dependency: "warehouse", route: "POST /shipments" } };

function lost(scenario: string, ingredients: readonly Ingredient[], more: object = {}): DiagnosedViolation {
  return {
    invariant: "acknowledged-effect-exists",
    violation: { kind: "missing-effect", harm: "lost", key: scenario, attempts: [scenario], ...more },
    trigger: ingredients.includes("fault") ? "stall" : "plain",
    ...{ scenario, ingredients, isMust: true, repair: null, faults: [], handler: "orders", keyLayer: "orders" },
  } as unknown as DiagnosedViolation;
}

function minimised(finding: DiagnosedViolation): DiagnosedViolation {
  const recipe = { steps: [{ do: "wait", ms: finding.ingredients.length }], controls: [], violations: [finding] };
  return { ...finding, experiment: { recipe } } as unknown as DiagnosedViolation;
}

const ROW = minimised(lost("plain", []));

test.each([
  ["the same row under a fault", lost("held", ["fault"]), 1],
  ["a call", lost("held", ["fault"], SHIPMENT), 2],
  ["a call with a recipe that needs a fault", minimised(lost("held", ["fault"], SHIPMENT)), 2],
  ["a call with a recipe that needs nothing more", minimised(lost("again", ["retry"], SHIPMENT)), 1],
])("beside a row that a plain request loses, the loss of %s joins only if the recipes agree", (_, other, causes) => {
  expect(causesOf([ROW, other])).toHaveLength(causes);
});

test.each([
  ["deadlock", 1],
  ["kill-replica", 2],
])("a loss without an injected fault, beside a recipe with the fault %s, makes %i causes", (fault, causes) => {
  const injected = { ...lost("held", ["fault"]), faults: [{ fault }] } as unknown as DiagnosedViolation;
  const unprovoked = { ...lost("plain", []), trigger: "stall" } as const;
  expect(causesOf([minimised(injected), unprovoked])).toHaveLength(causes);
});

test.each([
  [["overlap", "other-key"], 1],
  [["overlap"], 2],
] as const)("a loss in the same scenario, beside a recipe that needs %j, makes %i causes", (needs, causes) => {
  const sibling = { ...lost("busy", ["other-key"], { key: "other" }), repair: { id: "guess" } } as DiagnosedViolation;
  expect(causesOf([minimised(lost("busy", needs)), sibling])).toHaveLength(causes);
});

test("a retry that is refused leads its cause, and not the retry after it", () => {
  const broken = (invariant: string): DiagnosedViolation => ({
    ...lost("retry", ["retry"], { harm: undefined }),
    invariant,
  });
  const causes = causesOf(["original-survives-rejection", "once-completed-always-completed"].map(broken));
  expect(causes.map(({ lead }) => lead.invariant)).toEqual(["once-completed-always-completed"]);
});

test.each([
  ["the same repair", "mine", "retry-after-answer"],
  ["another repair", "other", "keys-with-suffixes"],
] as const)("if a plain retry fails with %s (%s), the experiment begins with %s", (_, repair, scenario) => {
  const repairs = { mine: {}, other: {} };
  const lead = { ...lost("keys-with-suffixes", ["retry"]), repair: repairs.mine } as DiagnosedViolation;
  const plain = { ...lost("retry-after-answer", ["retry"]), repair: repairs[repair] } as DiagnosedViolation;
  expect(candidatesOf([{ lead, members: [lead, plain] }])[0]?.scenario).toBe(scenario);
});
