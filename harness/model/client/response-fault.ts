/** A mishap is what the lab's processor does to one request of a client, instead of answering it plainly. */

/** Each mishap, as `idemproof serve --help` explains it. */
export const RESPONSE_FAULTS = {
  lost: "the operation takes effect, and the connection closes without an answer",
  reset: "the connection is reset, and nothing takes effect",
  truncated: "the operation takes effect, and its answer ends in the middle",
  slow: "the operation takes effect, and its answer comes late",
  "in-progress": "the operation takes effect, and the answer says that it is still in progress",
  "500": "the operation takes effect, and the answer is 500",
  "502": "the operation takes effect, and a gateway answers 502 in HTML",
  "504": "the operation takes effect, and a gateway answers 504 in HTML",
  "503": "503 with Retry-After, and nothing takes effect",
  "429": "429 with Retry-After, and nothing takes effect",
  outage: "503 without Retry-After, and nothing takes effect",
  "400": "a final refusal of a bad request",
  "402": "a final refusal of a payment",
  "422": "a final refusal of an invalid value",
} as const;

export type ResponseFault = keyof typeof RESPONSE_FAULTS;

export function isResponseFault(name: unknown): name is ResponseFault {
  return typeof name === "string" && Object.hasOwn(RESPONSE_FAULTS, name);
}

/** What an answer tells a client. `success` and `refusal` are final. `unanswered`: it got no whole answer. */
export type ResponseKind = "success" | "refusal" | "conflict" | "error" | "unanswered";
