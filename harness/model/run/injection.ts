/** How a fault is injected into a running target, and healed. Every fault is healed, whatever happens in between. */

import type { Controls, Cure, Injection, OwnWrites } from "./controls.ts";
import type { FaultStep } from "./fault.ts";

export interface Fault<Step extends FaultStep = FaultStep> {
  readonly id: Step["fault"];
  /** Preparation that cannot be done while an operation is in flight. */
  prepare?(step: Step, surroundings: Surroundings): Promise<Cure>;
  inject(step: Step, surroundings: Surroundings): Promise<Injected>;
}

export interface Surroundings {
  readonly controls: Controls;
  readonly replica: number;
  /** The process beside the replicas that has passed the phase. Left out if it was a replica. */
  readonly worker?: string | undefined;
  /** Of the request that the fault is for. Default: every write counts. */
  readonly ownWrites?: OwnWrites | undefined;
  /** The text by which the run names an operation of the plan. */
  readonly referenceOf: (operation: string) => string;
}

export interface Injected {
  /** For the process that passes the phase. Default: it continues. */
  readonly directive?: Directive;
  readonly heal: () => Promise<Injection>;
  /** The fault is over, though healing changes the target once more. What is left must not affect a correct target. */
  readonly isOver?: true;
}

/** What a process does at a failpoint. */
export type Directive =
  | { readonly do: "go" }
  | { readonly do: "delay"; readonly ms: number }
  | { readonly do: "throw" }
  | { readonly do: "hang" };

/** For a fault that fires as soon as it is injected. */
export function healedBy(cure: Cure = async () => undefined): Injected["heal"] {
  return async () => {
    await cure();
    return { hasFired: true };
  };
}
