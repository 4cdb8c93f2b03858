/**
 * Delays the client's connection close on its way to the server. The other direction would have no effect, because
 * servers keep connections open and Toxiproxy delays only the end of a stream.
 */
import { networkFault } from "./network-fault.ts";

export const slowClose = networkFault("slow-close", { toxic: "slow-close", direction: "upstream", ms: 300 });
