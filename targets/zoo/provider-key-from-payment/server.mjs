// The key of a refund is made from the payment alone. Stripe treats a second partial refund as a retry of the first.
import { serve } from "../../examples/payments/service.mjs";

await serve({
  providerKey: ({ caller, key, payment }) => (payment === undefined ? `pay-${caller}-${key}` : `refund-${payment}`),
});
