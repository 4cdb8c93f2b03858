/**
 * Defect: when the client disconnects, its key is released, but the handler goes on. The retry finds a free key, and
 * calls the processor while the first call is still in flight.
 *
 * In the wild: `request.on("close", () => unlock(key))`. Also frameworks that cancel a request together with its
 * connection: they release the key, but cannot take back what was already sent.
 *
 * Why it looks right: no client waits for this response any more, so it should not block the key. But clients
 * disconnect after a timeout, and then retry at once.
 */
import { release } from "../../reference/idempotency/release.ts";
import { serve } from "../../reference/serve.ts";

await serve({ disconnected: release });
