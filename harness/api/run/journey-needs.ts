import type { RouteChoice } from "../../model/run/route-choice.ts";
import type { EnvironmentNeeds } from "../../operations/run/environment-names.ts";

/** Journeys need one environment for faults. `fuzz` does not start Toxiproxy, because no generated sequence needs it. */
export function journeyNeeds({ fuzz }: RouteChoice = {}): readonly EnvironmentNeeds[] {
  return [{ faulty: true, usesLinks: fuzz === undefined }];
}
