// Every 4xx from Stripe counts as a decline, also a 429. The key then keeps that refusal for ever.
import { serve } from "../../examples/payments/service.mjs";

await serve({ isDecided: (status) => status >= 400 && status < 500 && status !== 409 });
