/**
 * Harm is damage to a client, regardless of the contract. An undocumented promise is not checked, but harm always is,
 * unless the contract allows the behaviour or the target file lists it as a documented limit.
 */

/** The description of each harm, worst first. Reports use it to end a sentence about an operation or a key. */
export const HARMS = {
  twice: "the operation took effect more than once",
  lost: "the operation was acknowledged but its effect is missing",
  "wrong-answer": "the response is untrue, or belongs to another caller, operation, or payload",
  stuck: "a retrying client gets no final response in time",
  "fails-for-good": "every retry fails, although nothing is wrong with the request",
} as const;

export type Harm = keyof typeof HARMS;

/** The worst harm first. */
export const HARM_IDS = ["twice", "lost", "wrong-answer", "stuck", "fails-for-good"] as const satisfies readonly Harm[];

/** The situations for which an API's documentation may admit a harm as a known limit. */
export const SITUATIONS = [
  "concurrent",
  "after-crash",
  "after-failure",
  "after-eviction",
  "after-restart",
  "after-failover",
] as const;

export type Situation = (typeof SITUATIONS)[number];

/** A harm that the publisher documents. It is excused only in the situation `when`. */
export interface Limit {
  readonly harm: Harm;
  readonly when: Situation;
  /** A quotation from the publisher. `source` says where to find it. */
  readonly says: string;
  readonly source: string;
}
