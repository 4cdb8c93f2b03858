/** The connection closes after the first bytes of the response. */
import { networkFault } from "./network-fault.ts";

export const truncatedAnswer = networkFault("truncated-answer", {
  toxic: "limit-data",
  direction: "downstream",
  bytes: 60,
});
