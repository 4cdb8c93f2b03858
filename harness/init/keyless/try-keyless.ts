/**
 * Tries an operation without an idempotency key. Such an operation either takes effect once per object, or is a
 * scheduled job.
 */
import { asFailure } from "../../core/fail.ts";
import { type Candidate, REDIRECTS } from "../../http/samples/sample.ts";
import { acceptedDraft, keyFormsAt } from "../proposal/draft.ts";
import { withLine } from "../proposal/left-out.ts";
import type { KeylessOperation } from "../proposal/proposal.ts";
import type { Explored } from "../proposal/tried-operation.ts";
import { ONCE_REQUESTS_MAX, tryOnce } from "./once.ts";
import { SCHEDULED_REQUESTS_MAX, tryScheduled } from "./scheduled.ts";

/**
 * Returns null if the operation should be tried with a key. Throws if the service refuses an operation that the user
 * has declared.
 */
export async function tryKeyless(explored: Explored, candidate: Candidate): Promise<KeylessOperation | null> {
  if (isDeclaredKeyless(candidate)) return declared(explored, candidate);
  if (candidate.keyless === undefined) return null;
  return (candidate.keyless.setups === undefined ? tryOnce : tryScheduled)(explored, candidate);
}

/** Whether the user's partial target file declares that the operation takes no idempotency key. */
export function isDeclaredKeyless({ own }: Pick<Candidate, "own">): boolean {
  return own?.["once"] !== undefined || own?.["scheduled"] === true;
}

export function keylessRequestsAtMost({ keyless, samples }: Candidate): number {
  if (keyless === undefined) return 0;
  const setups = keyless.setups ?? samples.map(({ setup, ownSetup }) => ({ ...setup, ...ownSetup }));
  const steps = Math.max(0, ...setups.map((one) => Object.keys(one).length));
  if (keyless.setups !== undefined) return (1 + steps) * SCHEDULED_REQUESTS_MAX;
  return steps === 0 ? 0 : (1 + steps) * ONCE_REQUESTS_MAX;
}

async function declared({ traffic, given }: Explored, candidate: Candidate): Promise<KeylessOperation> {
  const { name, line, key } = candidate;
  const own = { success: REDIRECTS, ...candidate.own };
  const { sample, first } = await acceptedDraft(traffic, given, { ...candidate, own }, keyFormsAt(key)).catch(
    (error: unknown) => {
      throw withLine(line, asFailure(error));
    },
  );
  const success = { value: [first.answer.status], seen: "the response to a plain request" };
  return { name, line, sample, lines: REDIRECTS.includes(first.answer.status) ? { success } : {} };
}
