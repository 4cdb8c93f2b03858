import { expect, onTestFinished, test, vi } from "vitest";
import { ObjectStore, StripeObjects } from "./objects.ts";
import { searchOfKind } from "./search.ts";

test("a search selects by the state of a minute ago, and shows the present one", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const objects = new StripeObjects(new ObjectStore(60_000), "");
  const found = (status: string) => searchOfKind(objects, "payment_intent", { query: `status:'${status}'` })["data"];
  const intent = objects.create("payment_intent", { status: "requires_capture" });
  vi.advanceTimersByTime(59_000);
  objects.change(intent, { status: "succeeded" });
  expect([found("requires_capture"), found("succeeded")]).toEqual([[], []]);
  vi.advanceTimersByTime(2_000);
  expect([found("requires_capture"), found("succeeded")]).toMatchObject([[{ status: "succeeded" }], []]);
  vi.advanceTimersByTime(60_000);
  expect([found("requires_capture"), found("succeeded")]).toEqual([[], [intent]]);
});

test("a list by an indexed field reads only the objects that have its value", () => {
  const objects = new StripeObjects(new ObjectStore(0), "");
  for (let order = 0; order < 100; order += 1) objects.create("charge", { customer: "cus_1", metadata: { order } });
  const terms = [["customer", "cus_1"] as const, ["metadata.order", 7] as const];
  expect([...objects.listed("charge", terms)]).toHaveLength(1);
});
