/**
 * Why a scenario or an invariant was skipped. Reports branch on the kind, and print the stored sentence only for
 * `other`.
 */

/** Sorted by risk: the skips that can hide the worst defects come first. */
export const SKIP_KINDS = [
  "no-effects",
  "not-started",
  "no-calls",
  "only-failures",
  "no-time",
  "no-objects",
  "rate-limit",
  "quick",
  "no-comes-back",
  "one-worker",
  "one-replica",
  "no-postgres",
  "one-caller",
  "no-outcome",
  "no-invalid",
  "no-slow",
  "no-fails",
  "no-records",
  "long-retention",
  "one-credential",
  "one-operation",
  "no-failpoints",
  "no-setup",
  "no-query",
  "no-large",
  "no-compensated",
  "no-spelling",
  "no-redeploy",
  "no-totals",
  "no-effects-query",
  "no-faketime",
  "no-work",
  "no-related",
  "no-such-group",
  "no-timestamps",
  "no-deliveries",
  "only-processor",
  "no-second-call",
  "no-late-calls",
  "unsigned",
  "no-store",
  "no-redis",
  "no-list",
  "no-suffix",
  "no-such-step",
  "not-promised",
  "no-failover",
  "no-proxied-store",
  "left-out",
  "bail",
  "other",
] as const;

export type SkipKind = (typeof SKIP_KINDS)[number];

export interface Skip {
  /** One sentence for the user. */
  readonly skip: string;
  /** Default: `other`. */
  readonly kind?: SkipKind;
}
