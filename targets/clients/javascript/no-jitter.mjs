/** All clients that failed together come back together. */
import { pay } from "./pay.mjs";

await pay({ backoffMs: (attempt) => 100 * 2 ** attempt });
