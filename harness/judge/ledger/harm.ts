/** The one place that decides whether an operation suffered harm: what its client was told, against what each source counted. */
import type { Tally } from "../../model/run/tally.ts";
import type { Harm } from "../../model/target/harm.ts";

/**
 * What a well-behaved client believes in the end. `open`: it never learned the outcome. A `refusal` is final and meets a
 * valid request. After a `rejection`, the request may be at fault.
 */
export type Told = "success" | "success-and-refusal" | "refusal" | "refusal-after-failure" | "rejection" | "open";

export interface Account {
  readonly told: Told;
  /** How many executions were acknowledged, and how many distinct requests there were. */
  readonly must: number;
  readonly may: number;
  /** Beside a refusal: how many executions other requests with this marker explain. */
  readonly accepted: number;
  readonly tallies: readonly Tally[];
}

/** The worst first. A refusal can be untrue beside a second effect. */
export function harmsOf(account: Account): readonly Harm[] {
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
      // Without an effect, the success is wrong and the refusal is not.
      return isThere || proofs.every(({ most }) => most > 0) ? [...harms, "wrong-answer"] : harms;
    case "rejection":
      return isThere ? [...harms, "wrong-answer"] : harms;
    case "refusal":
      return isThere ? [...harms, isWhole ? "wrong-answer" : "fails-for-good"] : harms;
    case "refusal-after-failure":
      return [...harms, isWhole ? "wrong-answer" : "fails-for-good"];
  }
}

export function isTwice(tally: Tally, { may }: Account): boolean {
  return tally.least > (tally.may ?? may);
}

/** A success that names a row which does not exist is lost, even if a retry made another row. */
export function isLost({ most, unstored }: Tally, { must }: Account): boolean {
  return most < must || (unstored !== undefined && must > 0);
}
