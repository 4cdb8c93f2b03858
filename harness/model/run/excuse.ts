/**
 * The accepted causes (excuses) of server errors and timeouts, each with its evidence and limits. The texts appear in
 * `harness/operations/judge/TOLERANCES.md`.
 */

export const EXCUSES = {
  fault: "A fault reached the request's key, replica, or database. Ends `AFTERMATH_MS` after the fault.",
  blocked:
    "The replica waited for a lock of a request that a fault held up. The store reported the wait, or a retry of the frozen request failed after `SLOW_MS`. Ends `AFTERMATH_MS` after the wait.",
  reconnecting:
    "The replica served no request after its connections were cut. Ends with its first success, and after " +
    "`RECOVERY_MS` at the latest.",
  "cut-connection":
    "A pool still held a connection that a fault had cut. One error for each connection of that replica, within `DEAD_CONNECTION_MS`.",
  "stored-error": "The key got the same error as under a fault, and the contract allows stored errors. That key only.",
  "injected-failure": "Idemproof made a request with this key fail. That key only; timeouts for `RECOVERY_MS`.",
  "unusual-value":
    "Idemproof generated an unusual value or key that the service does not have to accept. That request only.",
  overloaded: "A 503 with `Retry-After`. Ends if the key stays refused while new keys are served.",
  "missed-deadline":
    "A 502, 503, or 504 after `PROCESSOR_PATIENCE_MS`, from an operation that calls a provider. Limited by `SLOW_ERRORS_MAX`.",
  "busy-machine": "A server error after `OWN_TIMEOUT_MS`, while the machine lacked CPU. Limited by `SLOW_ERRORS_MAX`.",
  "slow-machine":
    "The request timed out while other requests were slow too, the machine stalled, or a busy machine let requests queue up. The scenario is [repeated](../../../docs/start/pass.md#inconclusive-runs).",
  "shed-load": "A 503 or a timeout in `bench` or `load`. It is a figure for thresholds there.",
} as const;

export type Excuse = keyof typeof EXCUSES;
