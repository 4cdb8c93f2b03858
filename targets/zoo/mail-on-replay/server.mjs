// The receipt is sent for every success, also for a replay.
import { serve } from "../../examples/payments/service.mjs";

await serve({ sendsReceipt: () => true });
