/**
 * The processor does not report the outcome of a charge until the retention has expired, while the target deletes old
 * keys. The target must keep a key whose operation may have been executed. Otherwise it has no record of the charge,
 * and the next request with that key charges again. Some clients retry when the processor responds. Others have given
 * up, and the target has to finish their operations without them.
 */

import type { AttemptPlan, Scenario } from "../harness/model/run/scenario.ts";
import { abortedAfter, attemptAt, numbered } from "../harness/operations/plan/attempts.ts";
import { forCalls, hasUnnamedCalls } from "../harness/operations/plan/call-cells.ts";
import { processorWill, underFaults } from "../harness/operations/plan/fault-steps.ts";
import { needed } from "../harness/operations/plan/need.ts";
import { PROCESSOR, retentionUpTo } from "../harness/operations/plan/needs.ts";
import { isQuick } from "../harness/operations/plan/quick-run.ts";
import { keysAtOnce } from "../harness/operations/plan/sizes.ts";
import { warmUp } from "../harness/operations/plan/warm-up.ts";

/** The scenario is skipped if keys are retained for longer than this, because it must wait for them to expire. */
const RETENTION_MS_MAX = 10_000;
const KEYS = 3;
/** The processor stays silent this long after retention, so that the cleanup runs meanwhile. */
const SILENT_MS = 1_000;
/** Extra time for the processor's late response to arrive. */
const RESPONDED_MS = 300;
/** How long to wait for the service's background recovery (reconciler), which may use backoff. */
const RECONCILED_MS = 4_000;
const CLIENT_TIMEOUT_MS = 3_000;

export default {
  id: "cleanup-against-held-key",
  title: "Cleanup runs while an outcome is still unknown",
  requirement:
    "If an operation may have been executed, the service keeps its key until the " +
    "outcome is known, even beyond retention",
  exercises: ["every-key-resolves"],
  isBackground: true,
  isLong: true,
  needs: [PROCESSOR, retentionUpTo(RETENTION_MS_MAX)],

  plan(context) {
    const endpoint = needed(context.endpoints.find(({ isDownstream }) => isDownstream));
    const retentionMs = needed(context.contract.retentionMs);
    const many = (operation: string): readonly AttemptPlan[] =>
      numbered(keysAtOnce(forCalls(context), KEYS), attemptAt(context, endpoint.name, operation));
    const askedAgain = many("asked-again");
    const givenUp = isQuick(context) || hasUnnamedCalls(context) ? [] : many("given-up");
    const all = [...askedAgain, ...givenUp];
    return [
      ...warmUp(context, endpoint.name),
      ...underFaults(processorWill({ do: "late", ms: retentionMs + SILENT_MS }, all), [
        { do: "start", attempts: abortedAfter(CLIENT_TIMEOUT_MS, all) },
        { do: "wait", ms: retentionMs + SILENT_MS + RESPONDED_MS },
        { do: "persist", attempts: askedAgain },
        { do: "send", attempts: askedAgain },
        ...(givenUp.length > 0 ? [{ do: "wait", ms: RECONCILED_MS } as const] : []),
        { do: "observe" },
      ]),
    ];
  },
} satisfies Scenario;
