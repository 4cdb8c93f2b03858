/** Backs off after an answer, and not after an error of the network. */
import { correct, pay } from "./pay.mjs";

await pay({ backoffMs: (attempt, answer) => (answer === null ? 0 : correct.backoffMs(attempt)) });
