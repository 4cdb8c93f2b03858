import type { RouteWatch } from "../../journeys/journey-context.ts";
import type { ScenarioWatch } from "../../operations/run/running-order.ts";

/** Watches both engines. */
export interface RunWatch extends ScenarioWatch {
  /** Returns functions that judge the routes of journeys while their trials run. */
  routesOf(scenario: string): Pick<RouteWatch, "fail" | "isUnknown" | "hasNewFailure">;
  /** The time that the merge base will need after the trials. */
  readonly baseMs?: number;
  /** The time that the merge base may need, as long as no failure has made its start certain. */
  readonly possibleBaseMs?: number;
  /** Called when a phase of a journey begins, such as its recording. */
  beginPhase?(title: string): void;
}
