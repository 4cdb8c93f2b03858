/** The definition of a scenario that checks how a recorded route handles its idempotency key. */
import type { InvariantId } from "../../../model/run/invariant.ts";
import type { KeySituation, Seen } from "../../../model/run/key-checks.ts";
import type { TrialFamily } from "../../../model/run/trial-identity.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { KeyedRoute } from "./key-play.ts";

export interface KeyScenario {
  readonly id: KeySituation;
  /** If this invariant finds nothing to check on a route, the scenario is inconclusive. */
  readonly exercises?: InvariantId;
  /** Runs the scenario even if the contract promises nothing about it, so that the report can describe the behaviour. */
  readonly isAlwaysShown?: true;
  /** Postpones the scenario until the error trials, because its fault may crash the service and end its sessions. */
  readonly injectsFault?: true;
  /** The scenario never reuses a key, so it is judged even on a route that executes retries again. */
  readonly hasNoRepeat?: true;
  isPromised(contract: Contract): boolean;
  /** Related kinds of trials. If one of them has failed, this scenario is not judged, to avoid reporting one defect twice. */
  readonly families?: readonly TrialFamily[];
  play(route: KeyedRoute, contract: Contract): Promise<Seen>;
}

export function isDocumented(promise: unknown): boolean {
  return promise !== "undocumented";
}

/** Creates a scenario that always reports "not checked", because it needs hand-written `operations` in the target file. */
export function onlyForOperations(id: KeySituation, isPromised: KeyScenario["isPromised"], why: string): KeyScenario {
  return { id, isPromised, play: async () => ({ notChecked: why }) };
}

/** Joins the distinct responses into one result, such as "409 or 422". */
export function gotAll(all: readonly string[]): Seen {
  return { got: [...new Set(all)].join(" or ") };
}
