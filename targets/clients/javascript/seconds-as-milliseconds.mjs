/** Reads Retry-After in the wrong unit. */
import { pay } from "./pay.mjs";

await pay({ retryAfterMs: (header) => Number(header ?? 0) });
