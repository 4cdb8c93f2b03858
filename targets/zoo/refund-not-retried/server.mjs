// A refund that fails is only logged. The refusal is stored, so no retry makes the refund either.
import { callProvider, serve } from "../../examples/bookings/service.mjs";

await serve({ refund: (charge, key) => callProvider("/refunds", { charge }, `refund-${key}`).catch(console.error) });
