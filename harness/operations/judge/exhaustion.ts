/**
 * Detects that the run has used up a quota, a stock, or a balance. The service then correctly refuses valid requests,
 * regardless of their keys. The evidence is a new operation that gets the same refusal on its first attempt, without a
 * fault.
 */
import type { History, Recorded } from "../../model/run/history.ts";
import { type Verdict, type Violation, verdictOf } from "../../model/run/invariant.ts";
import { hasResponse, isMarkedReplay, isSuccess, type RecordedResponse } from "../../model/run/responses.ts";
import { excerpt, withoutIds } from "../../model/target/operation.ts";
import { namesTheKey, saysInProgress } from "../../model/target/retry-signal.ts";
import { UUID } from "../../model/text/ids.ts";
import { hasDeclinedCall } from "./evidence/calls/declines.ts";
import { plainOperations, refusalOf } from "./evidence/responses/final-refusal.ts";
import { falseRefusals } from "./ledger/false-refusals.ts";

/** The refusals that new operations got in a run, with request-specific values masked. */
export type Exhaustion = ReadonlySet<string>;

/**
 * Matches an ordinary random key. Other keys, such as very long ones, may be refused for their format or may collide.
 */
const RANDOM_KEY = new RegExp(`^(${UUID}|[0-9a-f]{16,32})$`);

export function refusalsOfNewOperations(history: History): readonly string[] {
  // Keeps operations that the provider refused on its own, because its balance may be used up too.
  const undeclined = plainOperations(history).filter(({ reference }) => !hasDeclinedCall(history, reference));
  return undeclined.flatMap(({ attempts: [first, second] }) => {
    if (first === undefined || !hasResponse(first) || refusalOf(history, first) === null) return [];
    const isAlone = second === undefined || second.invokedAt > first.completedAt;
    return isAlone && !meetsFault(history, first) && !mayBeAboutKey(history, first) ? [signatureOf(first)] : [];
  });
}

function meetsFault({ faults, otherFaults }: History, { invokedAt, completedAt }: Recorded): boolean {
  return [...faults, ...otherFaults].some(({ from, until }) => from <= completedAt && until >= invokedAt);
}

function mayBeAboutKey({ contract }: History, first: RecordedResponse): boolean {
  const { attempt, outcome } = first;
  if (!RANDOM_KEY.test(attempt.key ?? "") || isMarkedReplay(contract, first) === true) return true;
  return namesTheKey(outcome) || saysInProgress(outcome);
}

function signatureOf({ attempt, outcome }: RecordedResponse): string {
  return `${outcome.status} ${excerpt(withoutIds(outcome.body.text.replaceAll(attempt.reference, "#")))}`;
}

function isExhausted(exhaustion: Exhaustion, recorded: Recorded): recorded is RecordedResponse {
  return hasResponse(recorded) && exhaustion.has(signatureOf(recorded));
}

/** Removes the violations that depend on a refusal for a used-up quota. Keeps those that the observed effects prove. */
export function withoutExhaustion(history: History, exhaustion: Exhaustion, verdict: Verdict): Verdict {
  if (verdict.result !== "fail" || exhaustion.size === 0) return verdict;
  const contradicted = falseRefusals(history).filter(({ extent }) => extent !== "nothing" && extent !== "unknown");
  const refusals = history.attempts
    .filter((one) => isExhausted(exhaustion, one))
    .filter(({ attempt }) => contradicted.every(({ entry }) => entry.use.reference !== attempt.reference));
  const ids = new Set(refusals.map(({ attempt }) => attempt.id));
  const holds = ({ harm, rule, attempts }: Violation): boolean =>
    harm === "twice" || harm === "lost" || rule !== undefined || !attempts.some((id) => ids.has(id));
  const left = verdict.violations.filter(holds);
  const [refusal] = refusals;
  if (left.length > 0 || refusal === undefined) return verdictOf(verdict.checked, left, "");
  return { result: "inconclusive", reason: reasonOf(refusal) };
}

/**
 * Returns a reason for an inconclusive result if a quota was used up and no request succeeded. Such a scenario has
 * tested nothing.
 */
export function exhaustionReasons(history: History, exhaustion: Exhaustion): readonly string[] {
  if (exhaustion.size === 0 || history.attempts.some((one) => isSuccess(history, one))) return [];
  const refusal = history.attempts.find((one) => isExhausted(exhaustion, one));
  return refusal === undefined ? [] : [reasonOf(refusal)];
}

function reasonOf(refusal: RecordedResponse): string {
  return `the service refuses new valid requests too (${signatureOf(refusal)}). If a quota, a stock, or a balance is used up, start the service with a larger one`;
}
