// Each attempt calls Stripe with a new key, as its SDKs do when they are given none. A retry after an error charges again.
import { randomUUID } from "node:crypto";
import { serve } from "../../examples/payments/service.mjs";

await serve({ providerKey: () => randomUUID() });
