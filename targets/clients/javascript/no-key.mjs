/** Retries, and sends no key. */
import { pay } from "./pay.mjs";

await pay({ headers: () => ({}) });
