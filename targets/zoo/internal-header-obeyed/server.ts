/**
 * Defect: `x-replay: force` executes an operation again. It was made for the support team, but the service obeys it from
 * any client.
 *
 * In the wild: headers by which gateways, workers, and consoles talk to a key layer ("bypass", "refresh", "force"). The
 * outermost server should remove them from the requests of clients, and one day it does not.
 *
 * Why it looks right: the header is not documented, and any other value has no effect, so a test with `x-replay: true`
 * finds nothing.
 */
import { randomUUID } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { keyOf } from "../../reference/idempotency/key.ts";
import { serve } from "../../reference/serve.ts";

/** With a new key it is a new operation. */
function keyUnlessForced(headers: IncomingHttpHeaders): string {
  return headers["x-replay"] === "force" ? randomUUID() : keyOf(headers);
}

await serve({ keyOf: keyUnlessForced });
