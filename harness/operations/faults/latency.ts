/** Responses arrive late, each with a different delay. */
import { networkFault } from "./network-fault.ts";

export const latency = networkFault("latency", { toxic: "latency", direction: "downstream", ms: 120, jitterMs: 60 });
