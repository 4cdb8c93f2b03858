/** The input for building the trace of one failure. */

import type { History } from "../../model/run/history.ts";
import type { ReportedViolation } from "../report.ts";
import { cleanDeedsOf, latenessIn } from "./clean-request.ts";
import { deedsOf } from "./deeds.ts";
import { keyLayerIn } from "./key-layer.ts";
import { type Cast, castOf, type Letters } from "./labels.ts";
import { processStepsIn } from "./process-steps.ts";
import { recordedDeedsOf, withTies } from "./recorded-steps.ts";
import { belongsTo, type Deed } from "./timeline.ts";

export interface Case extends Cast {
  readonly history: History;
  readonly violation: ReportedViolation;
  /** Whether the history is from a minimised failure (recipe), so that all its events are relevant. */
  readonly isTrial: boolean;
  /** The attributed steps, in time order. */
  readonly deeds: readonly Deed[];
  /** The steps that are attributed to the harmed operation. */
  readonly own: readonly Deed[];
  /** Whether the statement uses a table of idempotency keys. */
  readonly isOfKey: (deed: Deed) => boolean;
  /** The steps of a fault-free request, or null if none was recorded. */
  readonly clean: readonly Deed[] | null;
}

export interface Experiment {
  readonly letters: Letters;
  /** The trials to search for a fault-free request, as a baseline. */
  readonly trials: readonly History[];
}

export function caseOf(history: History, violation: ReportedViolation, experiment?: Experiment): Case {
  const cast = castOf(history, violation, experiment?.letters);
  const trials = experiment?.trials ?? [];
  const isUnasked = processStepsIn(history, trials);
  const clean = cleanDeedsOf(trials, cast.victims[0]?.attempt.endpoint ?? "", { isUnasked });
  const others = { isUnasked, isLate: latenessIn(clean) };
  const deeds =
    history.trace === undefined
      ? recordedDeedsOf(history, cast.requests)
      : deedsOf(history, withTies(history, history.trace.steps, cast.requests), history.attempts, others);
  const from = cast.requests[0]?.invokedAt ?? 0;
  // Skip steps before the first request, because they belong to its setup.
  const since = deeds.filter(({ step }) => step.at >= from);
  // A journey trial runs alone on a restored checkpoint, so all steps belong to it.
  const own = violation.route ? since : since.filter((deed) => belongsTo(deed, cast.victims));
  const ofRequests = [...since.filter((deed) => belongsTo(deed, cast.requests)), ...(clean ?? [])];
  const isOfKey = violation.action ? () => false : keyLayerIn(ofRequests);
  return { ...cast, history, violation, deeds, own, clean, isOfKey, isTrial: Boolean(experiment ?? violation.route) };
}
