/** A draft is a script that has not run yet. If Idemproof started the service, only one that has worked is offered. */
import { shortHash } from "../../core/short-hash.ts";
import type { Check, ScriptPlan } from "./runtime.ts";

export interface ScriptDraft {
  /** The harm in words. */
  readonly failure: string;
  readonly plan: ScriptPlan;
  readonly checks: readonly Check[];
  /** For a journey: the reference of the trial whose requests it sends. */
  readonly trial?: string;
}

/** Leaves out the code and the wording, so that a later release finds the tries in a history. */
export function idOf({ plan, checks }: ScriptDraft): string {
  return shortHash(JSON.stringify([plan, checks.map(({ name }) => name)]));
}

export function isRace({ steps }: Pick<ScriptPlan, "steps">): boolean {
  return steps.some(({ length }) => length > 1);
}
