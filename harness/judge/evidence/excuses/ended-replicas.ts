/** Says that replicas ended because of faults. The run went on, but the clients of such a service see failures. */
import type { History } from "../../../model/run/history.ts";

/** The same words for each scenario, so that a report has them once. */
const NOTE =
  "a replica ended because of a fault and was started again. Handle errors of statements and of connections in the service, so that its other requests survive";

export function endedNotes({ faults }: History): readonly string[] {
  return faults.some(({ fault }) => fault === "replica-ended") ? [NOTE] : [];
}
