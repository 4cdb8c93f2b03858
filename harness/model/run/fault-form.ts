/**
 * Special variants of the faults in a journey, such as a deadlock or a 429. A service often has separate handling code
 * for each.
 */

/**
 * `name` becomes part of trial names in files of known failures, so it must never change.
 * `occasion` is used in report headlines.
 */
export const FAULT_FORMS = {
  deadlock: { name: "a deadlock at", occasion: "a deadlock" },
  throttle: { name: "a 429 for", occasion: "a provider's 429" },
  decline: { name: "a decline of", occasion: "a decline" },
  outage: { name: "a lasting failure of", occasion: "a lasting failure" },
  timeout: { name: "a late response to", occasion: "a provider's timeout" },
  disconnect: { name: "a disconnect during", occasion: "a disconnect" },
} as const;

export type FaultForm = keyof typeof FAULT_FORMS;
