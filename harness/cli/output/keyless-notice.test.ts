import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { keylessNotice } from "./keyless-notice.ts";

const SHOP = {
  name: "shop",
  start: { command: "node server.js", ready: "GET /", env: { PORT: "${port}", STRIPE: "${dependency.stripe}" } },
  dependencies: { stripe: { preset: "stripe", webhook: { route: "POST /hook", secret: "whsec_example" } } },
  operations: { checkout: { request: { method: "POST", path: "/checkout", body: { note: "${operation}" } } } },
};

function noticeOf(changes: object): string | null {
  const target = parseTarget({ ...SHOP, ...changes }, ".", (all) => new Failure("usage", JSON.stringify(all)));
  return keylessNotice(target, "shop.yaml#operations");
}

test("only a file with Stripe's webhook and the default contract is told how to test without keys", () => {
  expect(noticeOf({})).toMatch(/`contract: neutral`.*idemproof run '?shop\.yaml#related/);
  expect(noticeOf({ contract: "neutral" })).toBeNull();
  expect(noticeOf({ dependencies: { stripe: { preset: "stripe" } } })).toBeNull();
});
