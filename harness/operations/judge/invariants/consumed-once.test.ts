import { expect, test } from "vitest";
import { effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { consumedOnce } from "./consumed-once.ts";

test.each([
  [1, "pass"],
  [2, "fail"],
])("a message that is delivered twice and has %i effects gets the result %s", (length, result) => {
  const effects = Array.from({ length }, () => effect("op"));
  const history = new HistorySketch().receiver().attempt({}, 0, 20).attempt({}, 30, 50).books(effects).build();
  expect(consumedOnce.check(history)).toMatchObject({ result });
});
