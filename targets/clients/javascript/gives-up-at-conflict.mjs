/** Treats 409 as a final refusal. */
import { correct, pay } from "./pay.mjs";

await pay({ isRetryable: (answer) => answer?.status !== 409 && correct.isRetryable(answer) });
