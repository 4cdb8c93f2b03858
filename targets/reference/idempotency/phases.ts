/** The phases of an operation. A service can observe them, for example to trace them, or to test a fault at each. */

export const PHASES = [
  "before-claim",
  "taking-over",
  "claimed",
  "intent-recorded",
  "downstream-called",
  "outcome-recorded",
  "before-effect",
  "before-completion",
  "before-commit",
  "committed",
  "replaying",
  "reconciling",
] as const;

export type Phase = (typeof PHASES)[number];

type Observer = (phase: Phase) => Promise<void>;

let observer: Observer | undefined;

/** The operation waits for `each`, and fails if that throws. */
export function observePhases(each: Observer): void {
  observer = each;
}

export async function reached(phase: Phase): Promise<void> {
  await observer?.(phase);
}
