// The claim and the response share one expiry. A request that fails after its claim blocks its key for the whole retention.
import { serve } from "../../stores/expiring-claims/service.mjs";

await serve({ expiresMs: 86_400_000 });
