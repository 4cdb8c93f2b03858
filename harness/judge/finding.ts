/** What one invariant has found in one scenario, and how much that weighs. */

import { counted } from "../core/counted.ts";
import { announceVerdict } from "../core/verdict-channel.ts";
import type { Question } from "../model/run/footprint.ts";
import type { History, RunHistory } from "../model/run/history.ts";
import {
  checkSafely,
  combine,
  type Invariant,
  type Level,
  type Result,
  type Verdict,
  type Violation,
  verdictOf,
} from "../model/run/invariant.ts";
import type { Route } from "../model/run/outbound.ts";
import type { PlaceProof } from "../model/run/proof.ts";
import { isRestored } from "../model/run/related.ts";
import type { Reason, Repeat } from "../model/run/repeat.ts";
import { CLOCK_SET_MS_MAX } from "../model/run/tolerances.ts";
import { isWorkFault } from "../model/run/work.ts";
import type { Limit } from "../model/target/harm.ts";
import { invariantsOfRun, untestedOrder } from "./applicable.ts";
import { hasFailedRead } from "./evidence/calls/failed-read.ts";
import { endedNotes } from "./evidence/excuses/ended-replicas.ts";
import { type Excuse, excusedCounts } from "./evidence/excuses/excuses.ts";
import { refusalNotes } from "./evidence/excuses/refusals.ts";
import { abandonedNotes } from "./evidence/keys/abandoned-keys.ts";
import { tellsReplays } from "./evidence/responses/relevance.ts";
import { situationsOf } from "./evidence/situation.ts";
import { type Exhaustion, exhaustionReasons, refusalsOfNewOperations, withoutExhaustion } from "./exhaustion.ts";
import { despiteFailedRestart } from "./failed-restart.ts";
import { withFootprints } from "./footprints/footprints.ts";
import { refundNotes } from "./invariants/failure-is-refunded.ts";
import { awaitedWorkIn, lateWorkNotes, lateWorkReasons } from "./late-work-notes.ts";
import { lockAdvice } from "./ledger/outlasted-lease.ts";
import { type Doubt, doubtsIn, withQuestions } from "./ledger/questions.ts";
import { withoutConsequences } from "./limit-consequences.ts";
import { absentFaultNotes, impossibility, nothingTestedReasons } from "./nothing-tested.ts";
import { invariantsFor, withoutLateExecutions, withoutUnsentKeys } from "./overload.ts";
import { unjudgedRowReasons } from "./owner-rule-reasons.ts";
import { withRateLimit } from "./rate-limit.ts";
import { notReconciled, type Reconciliation, reconcile } from "./reconciliation.ts";
import { reasonTexts, repeatFor } from "./repeat.ts";
import { clockReason, runReasons } from "./run-reasons.ts";
import { scenarioReasons, unresolvedReasons } from "./scenario-reasons.ts";
import { concludeSearch } from "./search.ts";
import { withTrials } from "./trials/minimised.ts";
import { unlessUnmodelled } from "./undeclared-calls.ts";
import { openRepeatsIn } from "./work-questions.ts";

/** One invariant's verdict on one scenario. */
export interface Finding {
  readonly invariant: Invariant;
  readonly history: History;
  readonly level: Level;
  readonly verdict: Verdict;
  /** Violations that the publisher documents, taken out of the verdict. */
  readonly limited: readonly Limited[];
}

/** A violation, and the limit in the target file that covers it. */
export interface Limited {
  readonly violation: Violation;
  readonly limit: Limit;
}

/**
 * Only a broken `must` fails a run; a deviation from a `should` is reported and passes. Harm is a `must`, unless the
 * contract gives the invariant another level itself.
 */
export function weight({ verdict, level, invariant, history }: Finding): Result {
  if (verdict.result !== "fail" || level === "must") return verdict.result;
  const isLowered = history.contract.levels[invariant.id] !== undefined;
  return !isLowered && verdict.violations.some(({ harm }) => harm !== undefined) ? "fail" : "pass";
}

/** Removes the violations that a documented limit covers. Each limit applies only in its own situation. */
export function withoutLimits(history: History, verdict: Verdict): Pick<Finding, "verdict" | "limited"> {
  const { limits = [] } = history.run;
  if (verdict.result !== "fail" || limits.length === 0) return { verdict, limited: [] };
  const limited: Limited[] = [];
  const left: Violation[] = [];
  for (const violation of verdict.violations) {
    const limit = limits.find(
      ({ harm, when }) => harm === violation.harm && situationsOf(history, violation).includes(when),
    );
    if (limit === undefined) left.push(violation);
    else limited.push({ violation, limit });
  }
  return { verdict: verdictOf(verdict.checked, left, ""), limited };
}

