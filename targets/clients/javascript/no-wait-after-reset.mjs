/** Backs off after an error response, but not after a network error. */
import { correct, pay } from "./pay.mjs";

await pay({ backoffMs: (attempt, answer) => (answer === null ? 0 : correct.backoffMs(attempt)) });
