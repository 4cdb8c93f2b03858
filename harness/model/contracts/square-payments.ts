/**
 * The key is a field of the body, unique to each endpoint. Neither retention nor concurrency is published. A used key with
 * other parameters gets the error IDEMPOTENCY_KEY_REUSED, whose status is not published either.
 */
import { profile } from "./profile.ts";

export const squarePayments = profile({
  id: "square-payments",
  title: "Square payments",
  source: "https://developer.squareup.com/docs/build-basics/common-api-patterns/idempotency",
  asOf: "2026-12-01",
  key: { placement: { body: "/idempotency_key" }, maxLength: 45, missing: [{ status: 400 }], format: "visible-ascii" },
  scope: { endpoint: ["separate"] },
  replay: { body: "verbatim" },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
});
