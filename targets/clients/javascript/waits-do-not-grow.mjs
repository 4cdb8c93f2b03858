/** Its waits are random, and the last is as short as the first. */
import { correct, pay } from "./pay.mjs";

await pay({ backoffMs: () => correct.backoffMs(1) });
