/** The connection is reset before the request arrives. The request was not executed, but the client cannot know. */
import { networkFault } from "./network-fault.ts";

export const resetBeforeArrival = networkFault("reset-before-arrival", {
  toxic: "reset-peer",
  direction: "upstream",
  ms: 0,
});
