import { expect, test } from "vitest";
import { effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { acknowledgedMessageHasItsEffect } from "./acknowledged-message-has-its-effect.ts";

test.each([
  [1, "pass"],
  [0, "fail"],
])("an acknowledged message with %i effects gets the result %s", (length, result) => {
  const effects = Array.from({ length }, () => effect("op"));
  const history = new HistorySketch().receiver().attempt({}, 0, 20).books(effects).build();
  expect(acknowledgedMessageHasItsEffect.check(history)).toMatchObject({ result });
});
