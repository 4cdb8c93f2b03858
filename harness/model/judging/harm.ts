/**
 * The only place that decides harm. It compares what a client was told with effect counts, a state difference, or a
 * finding.
 */
import type { Tally } from "../run/tally.ts";
import type { ViolationKind } from "../run/violation-kind.ts";
import type { Harm } from "../target/harm.ts";

/**
 * What a well-behaved client believes at the end. `open`: it never learned the outcome. `refusal`: a valid request was
 * finally refused. `rejection`: a request that may be invalid was refused.
 */
export type Told = "success" | "success-and-refusal" | "refusal" | "refusal-after-failure" | "rejection" | "open";

type Count = Pick<Tally, "least" | "most" | "may" | "unstored" | "isProof">;

export interface Account<Counted extends Count = Tally> {
  readonly told: Told;
  /** `must` is the number of acknowledged executions. `may` is the number of distinct requests. */
  readonly must: number;
  readonly may: number;
  /** If a request was refused: the number of executions that other requests with this marker explain. */
  readonly accepted: number;
  readonly tallies: readonly Counted[];
}

/** Returns the harms, worst first. A false refusal and a duplicate effect can occur together. */
export function harmsOf(account: Account<Count>): readonly Harm[] {
  const proofs = account.tallies.filter(({ isProof }) => isProof);
  const harms: Harm[] = [];
  if (proofs.some((tally) => isTwice(tally, account))) harms.push("twice");
  if (proofs.some((tally) => isLost(tally, account))) harms.push("lost");
  const isThere = proofs.some(({ least }) => least > account.accepted);
  const isWhole = isThere && proofs.every(({ most }) => most > 0);
  switch (account.told) {
    case "success":
    case "open":
      return harms;
    case "success-and-refusal":
      // The client got both a success and a refusal. If the effect is missing, the refusal was correct, so only the
      // loss is reported.
      return isThere || proofs.every(({ most }) => most > 0) ? [...harms, "wrong-answer"] : harms;
    case "rejection":
      return isThere ? [...harms, "wrong-answer"] : harms;
    case "refusal":
      return isThere ? [...harms, isWhole ? "wrong-answer" : "fails-for-good"] : harms;
    case "refusal-after-failure":
      return [...harms, isWhole ? "wrong-answer" : "fails-for-good"];
  }
}

export function isTwice(tally: Count, { may }: Account<Count>): boolean {
  return tally.least > (tally.may ?? may);
}

/**
 * Whether an acknowledged effect is missing. That includes a response with the id of a nonexistent row, even if a retry
 * created another row.
 */
export function isLost({ most, unstored }: Count, { must }: Account<Count>): boolean {
  return most < must || (unstored !== undefined && must > 0);
}

/**
 * How a state compares with its baseline. `lacking` includes a different value. `awaited` means that a job may still
 * repair it.
 */
export type Comparison = "equal" | "surplus" | "lacking" | "awaited";

/** The minimum and maximum number of executions for each comparison result. The baseline counts as one. */
export const WEIGHTS: Readonly<Record<Comparison, Pick<Tally, "least" | "most">>> = {
  equal: { least: 1, most: 1 },
  surplus: { least: 2, most: 2 },
  lacking: { least: 0, most: 0 },
  awaited: { least: 0, most: Infinity },
};

const HARMFUL: readonly (readonly [Harm, readonly ViolationKind[]])[] = [
  ["twice", ["extra-effect", "several-results", "several-payloads-executed"]],
  ["twice", ["extra-call", "extra-charge", "charge-without-effect", "refunded-twice"]],
  ["lost", ["missing-effect", "missing-call", "missing-charge"]],
  ["wrong-answer", ["foreign-response", "never-refunded", "wrong-amount"]],
  ["stuck", ["no-final-response", "endless-job", "endless-errors", "blocked-message"]],
  ["stuck", ["record-never-expires", "claim-outlasts-client", "key-outlasts-lease", "lock-outlasts-lease"]],
  ["fails-for-good", ["endless-throttling", "throttled-for-good", "changed-provider-payload"]],
];

/**
 * Adds the harm, if any, to a kind of violation. `retriesFail` means that retries get an error instead of "in
 * progress". `lacksEffect` means that an effect of the operation is missing.
 */
export function weighed(kind: ViolationKind, { retriesFail = false, lacksEffect = false } = {}) {
  const [usual] = HARMFUL.find(([, kinds]) => kinds.includes(kind)) ?? [];
  const harm: Harm | undefined = retriesFail ? "fails-for-good" : lacksEffect ? "lost" : usual;
  return { kind, ...(harm && { harm }) };
}
