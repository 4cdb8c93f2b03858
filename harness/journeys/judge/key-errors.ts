/** Detects a valid request that gets a server error only because of its key. Its client retries for ever. */

import { keyUseIn, NEW_KEY } from "../../model/run/key-use.ts";
import type { Anomaly } from "./anomaly.ts";
import { cleanOf } from "./right-ends.ts";
import type { Comparison } from "./violation.ts";

/** If a plain repeat gets an error too, its own trial reports that. */
export function errorForUsedKey(comparison: Comparison): Anomaly | null {
  const { group, trial } = comparison;
  const [{ name, facts }, last, use] = [group, trial.end.responses.at(-1), keyUseIn(group, trial)];
  const takesRepeats = facts.repeat !== undefined && facts.repeat.status < 500;
  if (!last?.isPlainError || !takesRepeats || use === undefined) return null;
  const isInHeader = facts.onceBy[name] === "header" && !facts.evidence.isKeyOnlyMeasured;
  // Only a key in a header promises to refuse another payload.
  if (use.by === "payload") return isInHeader ? endlessErrors(last.status, "a refusal, such as 422") : null;
  const isCause = (isInHeader || facts.isPlainKey) && succeedsWithNewKey(comparison);
  return isCause ? endlessErrors(last.status, "its own result, or a refusal") : null;
}

/** The route's own baseline shows that the request succeeds without a key. */
export function errorForAddedKey({ trial: { end } }: Comparison): Anomaly | null {
  const [first] = end.responses;
  const isLasting = first !== undefined && end.responses.every(({ isPlainError }) => isPlainError);
  return isLasting ? endlessErrors(first.status, "a success, as without a key") : null;
}

function succeedsWithNewKey({ group, trial: { sent, story } }: Comparison): boolean {
  const control = cleanOf(group, sent.with(-1, `${sent.at(-1)} ${NEW_KEY}`), story);
  return control?.end.responses.at(-1)?.reading === "success";
}

function endlessErrors(status: number, expected: string): Anomaly {
  return {
    kind: "endless-errors",
    told: "refusal-after-failure",
    work: "lacking",
    actual: `the client gets ${status}, which tells it to retry for ever`,
    expected,
    isHeadline: true,
  };
}
