import { expect, test } from "vitest";
import { type RequestSketch, sketchedRequests } from "../../../../dev/testing/recording-sketch.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { Recording } from "../rivals/recording.ts";
import { flowsTo } from "./flows.ts";
import { secondCustomersOf } from "./second-customers.ts";

/** Lists each flow that ends with the last request: its steps, and the setups of its second customers. */
function flowsIn(...sketches: RequestSketch[]) {
  // Give each write a statement text, because a write without one would count as a read too.
  const statement = { name: "insert into its table", nth: 1 };
  const withText = (step: ObservedStep) =>
    step.at.kind === "write" ? { ...step, at: { ...step.at, statement } } : step;
  const recording = new Recording(
    sketchedRequests(sketches).map((one) => ({ ...one, steps: one.steps.map(withText) })),
  );
  const flows = flowsTo(recording.all.at(-1) as JourneyRequest, {
    recording,
    isEffect: () => true,
    isPolled: () => false,
  });
  return flows.map((flow) => ({
    steps: flow.steps.map(({ name }) => name),
    setups: [...new Set(secondCustomersOf(flow, recording).map(({ setup }) => String(setup)))],
  }));
}

const id = "invoice-4711";
const CREATE = { path: "/invoices", reply: { id }, writes: { invoices: { id, sent: "false" } } };
const SEND = { path: `/invoices/${id}/send`, reads: ["invoices"], writes: { invoices: { id, sent: "true" } } };

test("a read of what the last request writes begins a flow, and a read of another table does not", () => {
  const flows = flowsIn(CREATE, { path: "/news", reads: ["news"] }, { path: "/next", reads: ["invoices"] }, SEND);
  expect(flows).toEqual([{ steps: ["POST /next", "POST /invoices/:id/send"], setups: ["", "POST /invoices"] }]);
});

test("a second flow does not lead the first customer's object through the same steps", () => {
  const edit = {
    path: `/invoices/${id}/edit`,
    reads: ["invoices"],
    writes: { invoices: { id, sent: "false", to: "x" } },
  };
  expect(flowsIn(CREATE, edit, SEND).map(({ setups }) => setups)).toEqual([["POST /invoices"]]);
});

test("a deposit begins no flow of a payment", () => {
  const move = (path: string, balance: string) => ({ path, reads: ["wallets"], writes: { wallets: { id, balance } } });
  expect(flowsIn({ ...move("/open", "0"), reads: [] }, move("/deposit", "50"), move("/pay", "40"))).toEqual([]);
});

test("a step that only counts the edits of a row is no deposit", () => {
  const edit = (path: string, stand: string) => ({ path, reads: ["carts"], writes: { carts: { id, stand } } });
  expect(flowsIn({ ...edit("/open", "0"), reads: [] }, edit("/check", "1"), edit("/pay", "2"))).toHaveLength(1);
});

test("a check that opens a session begins a flow", () => {
  const token = "session-0123456789";
  const check = { path: "/start", reads: ["seats"], reply: { token }, writes: { wizards: { id: token } } };
  expect(flowsIn(check, { path: "/book", token, writes: { seats: { id } } })[0]?.steps).toEqual([
    "POST /start",
    "POST /book",
  ]);
});
