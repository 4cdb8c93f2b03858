/** The target executes the request. Its response never arrives. */
import { networkFault } from "./network-fault.ts";

export const blackHoleAnswer = networkFault("black-hole-answer", { toxic: "timeout", direction: "downstream", ms: 0 });
