/** Detects a request that the service takes for an earlier one, because it has no key, a similar key, or a refused one. */

import { formIn } from "../../model/run/route-identity.ts";
import { hasStayedOpen } from "../../model/run/stayed-open.ts";
import type { Anomaly } from "./anomaly.ts";
import { cleanOf, hasSuccess } from "./right-ends.ts";
import type { Comparison } from "./violation.ts";

const LOST = { work: "lacking", isHeadline: true } as const;

/** `lost` is set if the last request got a success, and did nothing. The trial's planner has ruled out a business reason. */
export function mistakenKeyIn(comparison: Comparison, lost: Anomaly | null): Anomaly | null {
  const form = formIn(comparison.trial);
  if (form === "withoutKey" || form === "otherOperation") {
    const actual = "a different request without a key gets a success, and is not executed";
    return lost && { ...lost, actual, expected: "a second execution" };
  }
  if (lost === null) return form === "refused" ? endlessClaim(comparison) : refusedTwin(comparison);
  return {
    ...lost,
    ...LOST,
    actual: "the client got a success, but nothing was done",
    expected: "the work, or a refusal",
  };
}

function endlessClaim({ group, trial }: Comparison): Anomaly | null {
  const [first, retry] = trial.end.responses;
  if (!first || !retry || retry.member !== first.member) return null;
  if (!hasStayedOpen(first, retry, group.facts.repeat?.status)) return null;
  return {
    ...LOST,
    kind: "no-final-response",
    told: "refusal-after-failure",
    actual: `the key stays in progress: the client got ${first.status}, but each retry gets ${retry.status}`,
    expected: "the same refusal",
  };
}

function refusedTwin({ group, trial }: Comparison): Anomaly | null {
  const twin = trial.end.responses[1];
  const alone = twin && cleanOf(group, [twin.member], trial.story);
  if (!alone || !hasSuccess(alone) || twin.reading === "success") return null;
  return {
    ...LOST,
    kind: "valid-request-refused",
    told: "refusal-after-failure",
    actual: `the client got ${twin.status}, as if that key were used`,
    expected: "a second execution",
  };
}
