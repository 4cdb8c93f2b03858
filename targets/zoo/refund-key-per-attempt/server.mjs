// Each attempt refunds with a new key. If the response to a refund is lost, the retry refunds again.
import { randomUUID } from "node:crypto";
import { callProvider, serve } from "../../examples/bookings/service.mjs";

await serve({ refund: (charge) => callProvider("/refunds", { charge }, randomUUID()) });
