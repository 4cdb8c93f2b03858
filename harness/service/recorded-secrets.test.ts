import { expect, test } from "vitest";
import { keepInherited, redacted } from "../model/target/secrets.ts";
import { keepChangedSecrets } from "./recorded-secrets.ts";

test("a secret that a trial has changed is hidden too, and the rest of the request is not", () => {
  keepInherited(["madeupZq7Lw2"]);
  keepChangedSecrets("/orders madeupZq7Lw2 made-to-order", "/orders madeupZq7Ca8 made-to-order");
  expect(redacted("/orders madeupZq7Ca8 made-to-order", [])).toBe("/orders [redacted] made-to-order");
});
