/** Exits with 0 when all its attempts have failed. */
import { EXIT, pay } from "./pay.mjs";

await pay({ withoutFinalAnswer: EXIT.succeeded });
