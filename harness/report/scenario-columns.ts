/** The column of the scorecard to which each scenario of operations belongs. */

import type { RelatedGroup, RelatedTrial } from "../model/run/related.ts";
import { SITUATION_IDS, type SituationId } from "../model/run/scorecard.ts";

type ByColumn = Readonly<Record<SituationId, readonly string[]>>;

const AT_A_PHASE = [
  "fault-before-claim",
  "fault-after-claim",
  "fault-after-intent",
  "fault-after-call",
  "fault-after-outcome",
  "fault-before-effect",
  "fault-before-completion",
  "fault-before-commit",
  "fault-after-commit",
  "fault-during-replay",
  "fault-during-takeover",
  "resumed-after-call",
  "retry-storm-after-outage",
];

/**
 * The scenarios that can make each column pass, simplest first. If a scenario is in two columns, each operation's fault
 * selects one.
 */
const EARNING: ByColumn = {
  retry: [
    "retry-after-answer",
    "calls-one-at-a-time",
    "equal-spellings",
    "long-answers",
    "other-credential",
    "resource-used-up",
    "signed-anew",
    "double-click",
    "scheduled-run",
  ],
  "at-once": [
    "duplicates-at-once",
    "duplicates-against-slow-handler",
    "duplicates-at-completion",
    "orders-of-equal-requests",
    "retry-while-in-flight",
    "work-two-workers",
  ],
  payload: [
    "other-payload-after-completion",
    "each-field-changed",
    "orders-of-two-payloads",
    "other-payload-in-flight",
    "same-key-other-query",
    "same-key-other-resource",
    "same-key-other-route",
  ],
  user: ["same-key-other-caller", "orders-of-two-callers"],
  races: ["distinct-keys-at-once", "out-of-order", "race", "same-fact"],
  errors: [
    "failure-before-effect",
    "acknowledged-once",
    "client-disconnects",
    "client-gives-up",
    "client-network",
    "database-errors",
    "database-link",
    "declined-charge",
    "disconnect-during-call",
    "each-call-fails",
    "each-reply-lost",
    "each-write-refused",
    "late-calls-fail",
    "processor-faults",
    "processor-link",
    "provider-throttles",
    "reconciler-against-retry",
    "refund-faults",
    "retries-after-failure",
    "work-statement-fails",
    ...AT_A_PHASE,
  ],
  crash: [
    "holder-killed",
    "holder-lost",
    "database-crash",
    "refund-killed",
    "rolling-restart-under-load",
    "work-killed",
    ...AT_A_PHASE,
  ],
  lease: [
    "expired-lease",
    "holder-finishes-during-takeover",
    "holder-lost",
    "late-failure",
    "takeover-race",
    "work-paused",
    "zombie-wakes-after-takeover",
    "zombie-wakes-beside-new-holder",
  ],
  expiry: ["expired-retention", "cleanup-against-held-key"],
};

/** The scenarios that can fail a cell but not make it pass, because they do not produce its situation. */
const RELATED: Partial<ByColumn> = {
  retry: [
    "changed-fingerprint-algorithm",
    "forged-internal-headers",
    "malformed-keys",
    "missing-key",
    "retry-after-each-rejection",
  ],
  "at-once": ["cleanup-during-bursts", "failing-duplicates-at-once", "work-slow-commit"],
  payload: ["keys-with-suffixes", "look-alike-keys", "same-resource-new-key"],
  errors: ["invalid-last-item", "poison-message", "store-evicts", "throttled-clients", "validation-error"],
  crash: ["restart-after-answers", "store-fails-over", "store-restarts"],
  lease: ["skewed-clock"],
};

export function scenariosThatEarn(column: SituationId): readonly string[] {
  return EARNING[column];
}

/** Returns the scorecard columns of a scenario. Empty for an unlisted scenario, such as a `fuzz` batch. */
export function columnsOfScenario(id: string): readonly SituationId[] {
  return SITUATION_IDS.filter((column) => EARNING[column].includes(id) || RELATED[column]?.includes(id));
}

export function columnOfFault(fault: string): SituationId {
  if (/^kill|^(stop-replica|database-crash)$/.test(fault)) return "crash";
  return /^pause-|^hang$/.test(fault) ? "lease" : "errors";
}

/** Returns undefined for a baseline, which belongs to no column. */
export function columnOfTrial({ members }: RelatedGroup, { kind, fault, sent }: RelatedTrial): SituationId | undefined {
  if (kind === "clean" || kind === "idle" || kind === "unknown-type") return undefined;
  if (fault) return columnOfFault(fault.id);
  if (kind === "repeat") return "retry";
  const overlaps = kind === "at-once" || kind === "interleaving" || kind === "timing";
  const hasDuplicate = members.length === 1 || new Set(sent).size < sent.length;
  return overlaps && hasDuplicate ? "at-once" : "races";
}
