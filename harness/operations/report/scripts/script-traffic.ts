/** Adds extra requests to a reproduction script, for failures that may appear only under load. */
import { mostAtOnce } from "../../../core/most-at-once.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import type { ScriptDraft } from "../../../report/scripts/draft.ts";

/** The most extra requests that a script sends at once. This many connections fit in the usual limit of open files. */
export const TRAFFIC_MAX = 200;
const ROUNDS = 3;

/**
 * Adds requests with other idempotency keys to each step of a script. `seen` is how many such requests were in flight
 * during the failure. The script sends up to twice as many, because some end early, but never more than the run's peak
 * concurrency.
 */
export function withOtherTraffic(draft: ScriptDraft, seen: number, histories: Iterable<History>): ScriptDraft {
  const { burst: _, ...plan } = draft.plan;
  const others = Math.min(TRAFFIC_MAX, 2 * seen, mostInFlight([...histories].flatMap(({ attempts }) => attempts)) - 1);
  const requestsMax = ROUNDS * (plan.requestsMax / plan.rounds + others * plan.steps.length);
  return { ...draft, plan: { ...plan, others, rounds: ROUNDS, requestsMax } };
}

/** Adds the option `--burst` to a script if the run sent more concurrent duplicates than the script does. */
export function withWholeBurst(draft: ScriptDraft, attempts: readonly Recorded[]): ScriptDraft {
  const { plan } = draft;
  const size = Math.min(TRAFFIC_MAX, mostInFlight(attempts));
  const races = plan.steps.filter(({ length }) => length > 1);
  if (races.length === 0 || races.some(({ length }) => length >= size)) return draft;
  const steps = plan.steps.map((step) =>
    races.includes(step) ? Array.from({ length: size }, (_, at) => step[at % step.length] ?? 0) : step,
  );
  const requestsMax = ROUNDS * (steps.flat().length + 2 * plan.reads.length);
  return { ...draft, plan: { ...plan, burst: { steps, rounds: ROUNDS, requestsMax } } };
}

function mostInFlight(attempts: readonly Recorded[]): number {
  return mostAtOnce(attempts.map(({ invokedAt, completedAt }) => ({ from: invokedAt, until: completedAt })));
}
