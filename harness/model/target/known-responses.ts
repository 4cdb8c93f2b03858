/**
 * Learns what the responses to a request without a key mean. A repeat may get a refusal, a redirect, or the current
 * state.
 */

import { type Contract, matches, type ResponsePattern } from "./contract.ts";
import { SAYS_NO } from "./english-words.ts";
import { errorCodeOf } from "./error-code.ts";
import { meantStatus } from "./inner-error.ts";
import { readMeaning } from "./meaning.ts";
import type { Outcome, Responded } from "./operation.ts";
import { saysInProgress } from "./retry-signal.ts";
import type { TargetOperation } from "./target.ts";

/** A longer body is an error page, which begins the same way for every error. */
const BODY_CHARACTERS_MAX = 1_000;
/** These statuses describe a problem of the caller, not a repeated request. */
const NOT_ABOUT_THE_REQUEST = [401, 408, 429];

export class KnownResponses {
  /** The response to the repeat of a success in the first sample. */
  repeat: Outcome | undefined;
  readonly #contract: Contract;
  readonly #operation: TargetOperation;
  #done: readonly ResponsePattern[] = [];
  /** For a member of a race: its responses when it was sent alone. */
  #wins: readonly Responded[] = [];

  constructor(contract: Contract, operation: TargetOperation) {
    this.#contract = contract;
    this.#operation = operation;
  }

  /**
   * Learns from fault-free samples, each with its own object. `firsts` are the first responses, and `repeats` those to
   * the repeats.
   */
  learn(firsts: readonly Outcome[], repeats: readonly Outcome[]): void {
    if (!firsts.every((one) => this.isAccepted(one))) return;
    [this.repeat] = repeats;
    const meansDone = (one: Outcome): boolean => this.isAccepted(one) || (isRefusal(one) && !saysInProgress(one));
    this.#done = [firsts, repeats.filter(meansDone)].flatMap(patternOf);
  }

  /** Learns the winning responses of a race member, from samples in which it was sent alone. */
  learnWins(outcomes: readonly Outcome[]): void {
    this.#wins = outcomes.filter((one): one is Responded => one.kind === "responded" && this.isAccepted(one));
  }

  /** The response patterns of fault-free first requests and their repeats. */
  get done(): readonly ResponsePattern[] {
    return this.#done;
  }

  /** A redirect counts as a success, unless `success` lists a different redirect status. */
  isAccepted(outcome: Outcome): boolean {
    if (outcome.kind !== "responded" || this.#isLoss(outcome) || this.#isUnfinished(outcome)) return false;
    const isRedirected = isRedirect(outcome.status) && !this.#operation.success.some(isRedirect);
    return isRedirected || readMeaning(this.#contract, this.#operation, outcome).success || this.saysDone(outcome);
  }

  /** Whether the response matches that of a fault-free first request or its repeat. */
  saysDone(outcome: Outcome): boolean {
    return this.#patternOf(outcome) !== undefined;
  }

  /**
   * Whether the response to a duplicate in flight claims that the effect exists. A redirect does not, because it only
   * leads to the current state. Neither does a page whose text varies too much to be learned.
   */
  promisesEffect(outcome: Outcome): boolean {
    const pattern = this.#patternOf(outcome);
    return pattern !== undefined && !isRedirect(pattern.status) && (hasText(pattern) || isRefusal(outcome));
  }

  /** Treats a 202 as "not done yet", unless fault-free requests also get a 202. */
  #isUnfinished({ status }: Responded): boolean {
    return status === 202 && this.#done.length > 0 && !this.#done.some((one) => one.status === status);
  }

  /**
   * Detects the loser of a race that got a winner's status: its text is a refusal, or it is redirected to another page.
   */
  #isLoss(outcome: Responded): boolean {
    const [page, other] = new Set(this.#wins.map(pageOf));
    if (page === undefined) return false;
    const isElsewhere = page !== "" && other === undefined && pageOf(outcome) !== page;
    return isElsewhere || (saysNo(outcome) && !this.#wins.some(saysNo));
  }

  #patternOf(outcome: Outcome): ResponsePattern | undefined {
    if (outcome.kind !== "responded") return undefined;
    return this.#done.find(
      (one) => matches(one, outcome) && (hasText(one) || !isRefusal(outcome) || !saysInProgress(outcome)),
    );
  }
}

export function isRedirect(status: number): boolean {
  return status >= 300 && status < 400;
}

/** The path of a redirect, without its ids. Empty for any other response. */
export function pageOf({ status, headers }: Responded): string {
  const path = (headers["location"] ?? "").replace(/^\w+:\/\/[^/]*|[?#].*/g, "");
  return isRedirect(status) ? path.replace(/[^/]*[\dA-Z][^/]*/g, "*") : "";
}

function saysNo({ headers, body }: Responded): boolean {
  return SAYS_NO.test(`${headers["location"]} ${body.text}`);
}

function hasText(pattern: ResponsePattern): boolean {
  return "pointer" in pattern;
}

/** The narrowest response pattern that matches all samples. */
function patternOf(samples: readonly Outcome[]): ResponsePattern | [] {
  const all = samples.filter((one): one is Responded => one.kind === "responded");
  const [first] = all;
  if (first === undefined) return [];
  const patterns = [...patternsOf(first, false), { status: first.status }];
  return patterns.find((pattern) => all.every((one) => matches(pattern, one))) ?? [];
}

export function isRefusal(outcome: Outcome): outcome is Responded {
  if (outcome.kind !== "responded") return false;
  return (
    meantStatus(outcome) >= 400 && meantStatus(outcome) < 500 && !NOT_ABOUT_THE_REQUEST.includes(meantStatus(outcome))
  );
}

/**
 * Candidate patterns for a refusal, narrowest first: the whole body with wildcards for ids, then the error code. The
 * status alone is not enough, because other errors may share it.
 */
export function patternsOf(refusal: Responded, isInvalidToo: boolean): readonly ResponsePattern[] {
  const { status, body } = refusal;
  const code = errorCodeOf(refusal);
  if (body.text.trim() === "" && isInvalidToo) return [];
  const escaped = body.text.replace(/[\w-]+|[^\w\s]/g, (part) => {
    if (/\d/.test(part)) return "[\\w-]+";
    return /^[\w-]/.test(part) ? part : `\\${part}`;
  });
  return [
    ...(body.text.length > BODY_CHARACTERS_MAX ? [] : [{ status, pointer: `^(${escaped})$` }]),
    ...(code ? [code] : []),
  ];
}
