/** How a keyed route of a journey is put into the situation of one scenario. */
import type { InvariantId } from "../../../model/run/invariant.ts";
import type { KeySituation, Seen } from "../../../model/run/key-checks.ts";
import type { TrialFamily } from "../../../model/run/trial-identity.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { KeyedRoute } from "./key-play.ts";

export interface KeyScenario {
  readonly id: KeySituation;
  /** If this invariant finds nothing to check on a route, the scenario is inconclusive. */
  readonly exercises?: InvariantId;
  /** It also runs without a promise, and the report says what the service does. */
  readonly isAlwaysShown?: true;
  /** A fault may end a process and its sessions, so it waits for the tier of errors. */
  readonly injectsFault?: true;
  /** It sends no key twice, so it is judged even on a route whose repeat runs again. */
  readonly hasNoRepeat?: true;
  isPromised(contract: Contract): boolean;
  /** If a trial of such a family has shown harm, a broken promise would only be a second entry for it. */
  readonly families?: readonly TrialFamily[];
  play(route: KeyedRoute, contract: Contract): Promise<Seen>;
}

export function isDocumented(promise: unknown): boolean {
  return promise !== "undocumented";
}

/** For a promise that only `operations` can check. */
export function onlyForOperations(id: KeySituation, isPromised: KeyScenario["isPromised"], why: string): KeyScenario {
  return { id, isPromised, play: async () => ({ notChecked: why }) };
}

/** Each response once. */
export function gotAll(all: readonly string[]): Seen {
  return { got: [...new Set(all)].join(" or ") };
}
