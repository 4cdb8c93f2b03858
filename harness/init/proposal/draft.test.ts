import { expect, test } from "vitest";
import { journeyTarget } from "./draft.ts";
import type { Given } from "./proposal.ts";

test("the target of a journey has that journey, also if Stripe's mock sends webhooks", () => {
  const stripe = { preset: "stripe", webhook: { route: "POST /webhooks/stripe", secret: "whsec_example" } };
  const given = {
    name: "shop",
    place: {
      start: {
        command: "node server.mjs",
        ready: "GET /",
        env: { PORT: "${port}", STRIPE_API_BASE: "${dependency.stripe}" },
      },
    },
    own: { dependencies: { stripe } },
    journeys: { smoke: { command: "node smoke.mjs" } },
  };
  expect(journeyTarget(given as unknown as Given).file.journeys).toHaveProperty("smoke");
});
