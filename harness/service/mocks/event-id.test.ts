import { expect, test } from "vitest";
import { bodyFields } from "../../model/client/request-fields.ts";
import { eventIdFieldIn } from "./event-id.ts";

test.each([
  [{ event_id: "e1", data: { id: 4 } }, "/event_id"],
  [{ id: "e1", type: "order.paid" }, "/id"],
  [{ id: 4, order_id: 7, amount: 500 }, undefined],
  [{ eventId: null }, undefined],
])("the event id of %j is at %s", (body, field) => {
  expect(eventIdFieldIn(bodyFields(JSON.stringify(body), ""))).toBe(field);
});
