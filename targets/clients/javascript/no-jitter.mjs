/** Waits without jitter, so clients that failed together retry together. */
import { pay } from "./pay.mjs";

await pay({ backoffMs: (attempt) => 100 * 2 ** attempt });
