/**
 * The interface for injecting a fault into a running service and healing (undoing) it. Every fault is healed, even
 * after an error.
 */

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
  /** The worker process that reached the fault's phase. Absent if a replica reached it. */
  readonly worker?: string | undefined;
  /** Identifies the writes of the request that the fault must hit. By default, it can hit any write. */
  readonly ownWrites?: OwnWrites | undefined;
  /** Returns the marker of an operation, given its name in the plan. */
  readonly referenceOf: (operation: string) => string;
}

export interface Injected {
  /** The instruction for the process that reached the fault's phase. By default, the process continues. */
  readonly directive?: Directive;
  readonly heal: () => Promise<Injection>;
  /**
   * The fault has already ended, although healing changes the target once more. The remaining state must not affect a
   * correct target.
   */
  readonly isOver?: true;
}

/** The instruction for a service process that has reached a failpoint, where a fault can be injected. */
export type Directive =
  | { readonly do: "go" }
  | { readonly do: "delay"; readonly ms: number }
  | { readonly do: "throw" }
  | { readonly do: "hang" };

/** Builds the `heal` function of a fault that fires as soon as it is injected. */
export function healedBy(cure: Cure = async () => undefined): Injected["heal"] {
  return async () => {
    await cure();
    return { hasFired: true };
  };
}
