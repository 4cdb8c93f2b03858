// The key of a refund is made from the payment alone. Stripe takes a second partial refund for a retry of the first.
import { serve } from "../../examples/payments/service.mjs";

await serve({
  providerKey: ({ caller, key, payment }) => (payment === undefined ? `pay-${caller}-${key}` : `refund-${payment}`),
});
