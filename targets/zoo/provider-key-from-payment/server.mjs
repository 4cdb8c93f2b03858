// The key of a refund is made from the payment alone. Stripe treats a second partial refund as a retry of the first.
import { createHash } from "node:crypto";
import { serve } from "../../examples/payments/service.mjs";

// Stripe accepts at most 255 characters.
const hashOf = (text) => createHash("sha256").update(text).digest("hex");

await serve({
  providerKey: ({ caller, key, payment }) =>
    payment === undefined ? hashOf(`pay-${caller}-${key}`) : `refund-${payment}`,
});
