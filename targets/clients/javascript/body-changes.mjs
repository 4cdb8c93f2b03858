/** Writes the current time into the body of each attempt. */
import { correct, pay } from "./pay.mjs";

await pay({ body: () => ({ ...correct.body(), sentAt: Date.now() }) });
