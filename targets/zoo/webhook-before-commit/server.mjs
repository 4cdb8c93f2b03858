// An event about a refund that is not committed yet is acknowledged and dropped, so the refund is never confirmed.
import { serve } from "../../examples/checkout/service.mjs";

await serve({ addUnknownRefund: () => undefined });
