import { expect, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { parseTarget } from "./target-file.ts";

const start = { command: "serve", ready: "GET /", env: { PORT: "${port}", DATABASE_URL: "${postgres}" } };
const journeys = { smoke: { command: "smoke" } };
const KEYS = {
  contract: "ietf-07",
  size: "small",
  callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
};

const warningsOf = (file: object) =>
  parseTarget({ name: "a", start, ...file }, ".", (all) => new Failure("usage", JSON.stringify(all))).warnings;

test("a key that no part of the file uses gets a warning", () => {
  expect(warningsOf({ journeys, ...KEYS })).toEqual([
    expect.stringMatching(/^`callers` has no effect, because a journey has the users of its test/),
    expect.stringMatching(/^`size` has no effect/),
  ]);
});

test("it gets none if an operation uses it", () => {
  const operations = { order: { request: { path: "/orders", body: { item: "${operation}" } } } };
  expect(warningsOf({ journeys, operations, ...KEYS })).toBeUndefined();
});

test("a file with only journeys has no part for Stripe's webhooks, and its webhook's route stays untested", () => {
  const route = "POST /webhooks/stripe";
  const stripe = { preset: "stripe", host: "api.stripe.com", webhook: { route, secret: "whsec_example" } };
  const written = { name: "a", start, journeys, dependencies: { stripe }, untested: [route] };
  const target = parseTarget(written, ".", (all) => new Failure("usage", JSON.stringify(all)));
  expect(target.file).toMatchObject({ journeys, untested: [route] });
  expect(target.warnings).toEqual([expect.stringMatching(/^`dependencies.stripe.webhook` has no effect/)]);
});
