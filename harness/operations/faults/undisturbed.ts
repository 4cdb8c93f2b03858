/** The control case for network faults: the same path through Toxiproxy, without a fault. */
import { networkFault } from "./network-fault.ts";

export const undisturbed = networkFault("undisturbed", null);
