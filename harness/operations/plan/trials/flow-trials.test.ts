import { expect, test } from "vitest";
import { type FlowShape, flowPlan, type Story } from "./flow-trials.ts";
import { isSameFact } from "./stripe-facts.ts";

const PAID = "checkout.session.completed";
const main: Story = { opening: { do: "deliver", members: ["pay"] }, before: [], members: [PAID] };
const shape: FlowShape = {
  request: "pay",
  echoes: [],
  waiting: [],
  ofSetup: [],
  places: new Map(),
  canHoldCommits: true,
  rounds: 3,
};

function wordsIn(stories: readonly Story[], story?: string, more: Partial<FlowShape> = {}) {
  const { others } = flowPlan([main, ...stories], { ...shape, ...more });
  return others.filter((one) => one.story === story).map(({ words }) => words);
}

test("an event of the setup comes again after the operation", () => {
  expect(wordsIn([], undefined, { ofSetup: ["charge.succeeded of the setup"] })).toContain(
    `pay, then ${PAID}, then charge.succeeded of the setup again`,
  );
});

test("an update of a subscription comes for the first time after its cancellation", () => {
  const [updated, deleted] = ["customer.subscription.updated of the renewal", "deleted of the cancellation"];
  const story = { ...main, name: "cancellation", before: [PAID, updated], members: [deleted] };
  expect(wordsIn([story], "cancellation")).toContain(`pay, then ${PAID}, then ${deleted}, then ${updated}`);
});

test("another session expires before the payment in the clean order, and after it in the only other trial", () => {
  const story = { ...main, name: "other session", members: ["expired"], precedesMain: true };
  expect(flowPlan([main, story], shape).twins.at(-1)?.words).toBe(`pay, then expired, then ${PAID}`);
  expect(wordsIn([story], "other session")).toEqual([`pay, then ${PAID}, then expired`]);
});

test("the invoice of a renewal is another fact than the first invoice", () => {
  expect(isSameFact("invoice.paid of the renewal", "invoice.payment_succeeded of the renewal")).toBe(true);
  expect(isSameFact("invoice.paid", "invoice.payment_succeeded of the renewal")).toBe(false);
  expect(isSameFact(PAID, "the customer's return")).toBe(true);
  expect(isSameFact("charge.succeeded (2)", "payment_intent.succeeded")).toBe(false);
});
