/** What the responses to a request without a key mean. Its repeat may be refused, redirected, or given the present state. */
import { type Contract, matches, type ResponsePattern } from "../../model/target/contract.ts";
import { SAYS_NO } from "../../model/target/english-words.ts";
import { readMeaning } from "../../model/target/meaning.ts";
import type { Outcome, Responded } from "../../model/target/operation.ts";
import { saysInProgress } from "../../model/target/retry-signal.ts";
import type { TargetOperation } from "../../model/target/target.ts";
import { isRefusal, patternsOf } from "../calibration/refused-repeats.ts";

export class KnownResponses {
  /** What the repeat of a success got in the first sample. */
  repeat: Outcome | undefined;
  readonly #contract: Contract;
  readonly #operation: TargetOperation;
  #done: readonly ResponsePattern[] = [];
  /** Only in a race: what it got when it came alone. */
  #wins: readonly Responded[] = [];

  constructor(contract: Contract, operation: TargetOperation) {
    this.#contract = contract;
    this.#operation = operation;
  }

  /** From clean samples, each about another object. `repeats` followed `firsts`. */
  learn(firsts: readonly Outcome[], repeats: readonly Outcome[]): void {
    if (!firsts.every((one) => this.isAccepted(one))) return;
    [this.repeat] = repeats;
    const meansDone = (one: Outcome): boolean => this.isAccepted(one) || (isRefusal(one) && !saysInProgress(one));
    this.#done = [firsts, repeats.filter(meansDone)].flatMap(patternOf);
  }

  /** For a member of a race, from samples in which it came alone. */
  learnWins(outcomes: readonly Outcome[]): void {
    this.#wins = outcomes.filter((one): one is Responded => one.kind === "responded" && this.isAccepted(one));
  }

  /** What clean first requests and their repeats got. */
  get done(): readonly ResponsePattern[] {
    return this.#done;
  }

  /** A redirect is a success, unless `success` names another one. */
  isAccepted(outcome: Outcome): boolean {
    if (outcome.kind !== "responded" || this.#isLoss(outcome) || this.#isUnfinished(outcome)) return false;
    const isRedirected = isRedirect(outcome.status) && !this.#operation.success.some(isRedirect);
    return isRedirected || readMeaning(this.#contract, this.#operation, outcome).success || this.saysDone(outcome);
  }

  /** It is what a clean first request or its repeat got. */
  saysDone(outcome: Outcome): boolean {
    return this.#patternOf(outcome) !== undefined;
  }

  /**
   * For a duplicate whose first request is still at work. A redirect leads to the present state. So may a page whose text
   * differs too much to be learned.
   */
  promisesEffect(outcome: Outcome): boolean {
    const pattern = this.#patternOf(outcome);
    return pattern !== undefined && !isRedirect(pattern.status) && (hasText(pattern) || isRefusal(outcome));
  }

  /** A 202 says that the work is not done, unless clean requests get it too. */
  #isUnfinished({ status }: Responded): boolean {
    return status === 202 && this.#done.length > 0 && !this.#done.some((one) => one.status === status);
  }

  /** A loser may get the status of a winner. Its words say no, or it is sent to another page. */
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

/** The narrowest one that fits all samples. */
function patternOf(samples: readonly Outcome[]): ResponsePattern | [] {
  const all = samples.filter((one): one is Responded => one.kind === "responded");
  const [first] = all;
  if (first === undefined) return [];
  const patterns = [...patternsOf(first, false), { status: first.status }];
  return patterns.find((pattern) => all.every((one) => matches(pattern, one))) ?? [];
}
