/** Uses the time as its key, so two orders in one millisecond get the same key. */
import { pay } from "./pay.mjs";

await pay({ newKey: () => `pay-${Date.now()}` });
