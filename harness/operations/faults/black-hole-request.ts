/** The request never arrives, and the client gets no error. */
import { networkFault } from "./network-fault.ts";

export const blackHoleRequest = networkFault("black-hole-request", { toxic: "timeout", direction: "upstream", ms: 0 });
