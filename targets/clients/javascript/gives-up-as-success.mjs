/** Ends normally when its attempts are used up. */
import { EXIT, pay } from "./pay.mjs";

await pay({ withoutFinalAnswer: EXIT.succeeded });
