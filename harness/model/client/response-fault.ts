/** The faults that the mock payment processor can inject into one request of a client, instead of a normal response. */

/** Each fault, as `idemproof serve --help` explains it. */
export const RESPONSE_FAULTS = {
  lost: "the request takes effect, and the connection closes without a response",
  reset: "the connection is reset, and nothing takes effect",
  truncated: "the request takes effect, and its response is cut off",
  slow: "the request takes effect, and its response arrives late",
  "in-progress": "the request takes effect, and the response says that it is still in progress",
  "500": "the request takes effect, and the response is 500",
  "502": "the request takes effect, and a gateway returns 502 in HTML",
  "504": "the request takes effect, and a gateway returns 504 in HTML",
  "503": "503 with Retry-After, and nothing takes effect",
  "429": "429 with Retry-After, and nothing takes effect",
  outage: "503 without Retry-After, and nothing takes effect",
  "400": "the mock refuses the request as malformed",
  "402": "the mock declines the payment",
  "422": "the mock refuses an invalid value",
} as const;

export type ResponseFault = keyof typeof RESPONSE_FAULTS;

export function isResponseFault(name: unknown): name is ResponseFault {
  return typeof name === "string" && Object.hasOwn(RESPONSE_FAULTS, name);
}

/**
 * The meaning of a response for the client. `success` and `refusal` are final. `unanswered` means that no complete
 * response arrived.
 */
export type ResponseKind = "success" | "refusal" | "conflict" | "error" | "unanswered";
