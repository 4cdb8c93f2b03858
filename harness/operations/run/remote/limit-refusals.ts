/**
 * Rate limits do not all respond with 429: nginx sends 503, AWS 400, and GitHub 403. The same statuses have other
 * meanings, so a refusal is known by its status and its words, and counts as throttling only after an experiment.
 */
import { meantStatus } from "../../../model/target/inner-error.ts";
import type { Outcome } from "../../../model/target/operation.ts";

const SUSPECT_STATUSES = [400, 403, 418, 420, 503, 509, 529];
const LIMIT_WORDS = /throttl|rate.?(limit|exceeded)|too.?many.?(requests|calls)|slow.?down|request.?limit/i;

export class LimitRefusals {
  /** Maps each known rate limit response (see `kindOf`) to its HTTP status. */
  readonly #known = new Map<string, number>();

  get statuses(): number[] {
    return [...new Set(this.#known.values())];
  }

  add(outcome: Outcome): void {
    this.#known.set(kindOf(outcome), statusOf(outcome));
  }

  has(outcome: Outcome | undefined): boolean {
    const status = statusOf(outcome);
    return status === 429 || (status >= 400 && this.#known.size > 0 && this.#known.has(kindOf(outcome)));
  }
}

/** Whether the status or body of this response could come from a rate limit. */
export function maySignalLimit(outcome: Outcome | undefined): boolean {
  return SUSPECT_STATUSES.includes(statusOf(outcome)) || namesLimit(outcome);
}

/**
 * Like `maySignalLimit`, but excludes a 400 that mentions no limit. A 400 usually means an invalid request, so it gets
 * a cheaper test.
 */
export function isLikelyLimit(outcome: Outcome | undefined): boolean {
  return namesLimit(outcome) || (maySignalLimit(outcome) && statusOf(outcome) !== 400);
}

export function namesLimit(outcome: Outcome | undefined): boolean {
  if (outcome?.kind !== "responded" || statusOf(outcome) < 400) return false;
  // Remove JSON field names before matching, because any response may have a field such as `throttleStatus`.
  return LIMIT_WORDS.test(outcome.body.text.replaceAll(/"[\w-]+"\s*:/g, ""));
}

/** Builds a key that groups equal error responses: the status and the words of the body, without ids and times. */
export function kindOf(outcome: Outcome | undefined): string {
  const words = outcome?.kind === "responded" ? outcome.body.text.split(/[^\w-]+/) : [];
  return [
    statusOf(outcome),
    ...words.filter((word) => /^[A-Z]?[a-z_]+$|^[A-Z_]+$|^([A-Z][a-z]{2,}){2,}$/.test(word)),
  ].join(" ");
}

/** Returns 0 if there was no response. */
export function statusOf(outcome: Outcome | undefined): number {
  return outcome?.kind === "responded" ? meantStatus(outcome) : 0;
}

export function isServed(outcome: Outcome | undefined): boolean {
  return statusOf(outcome) >= 200 && statusOf(outcome) < 400;
}
