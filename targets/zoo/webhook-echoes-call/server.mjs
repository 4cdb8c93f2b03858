// The shop's own refund gets an id of its own. If Stripe's event comes first, the refund is recorded twice.
import { randomUUID } from "node:crypto";
import { serve } from "../../examples/checkout/service.mjs";

await serve({ idOfOwnRefund: () => randomUUID() });
