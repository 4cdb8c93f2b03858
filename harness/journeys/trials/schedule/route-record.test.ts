import { expect, test } from "vitest";
import { groupOfRoute } from "../../../dev/testing/route-sketch.ts";
import { joinedRecords } from "./route-record.ts";

const route = "POST /orders";

test("the record of a route keeps what only a further environment has measured", () => {
  const identity = { parts: ["user"], unknown: ["`nonce`"] };
  const further = groupOfRoute({ route, remarks: ["a 400 uses up its key"], identity }, 0);

  expect(joinedRecords(groupOfRoute({ route }, 0), further).facts).toMatchObject({
    remarks: ["a 400 uses up its key"],
    identity,
  });
});

test("what two environments have measured of one route is joined", () => {
  const first = { remarks: ["a"], identity: { parts: [], unknown: ["user"], ignored: ["`note`"] } };
  const further = { remarks: ["a", "b"], identity: { parts: ["user"], unknown: ["`nonce`"] } };

  const { facts } = joinedRecords(groupOfRoute({ route, ...first }, 0), groupOfRoute({ route, ...further }, 0));

  expect(facts.remarks).toEqual(["a", "b"]);
  expect(facts.identity).toEqual({ parts: ["user"], unknown: ["`nonce`"], ignored: ["`note`"] });
});
