/** Describes a recording for `run --since`. */
import type { Coverage, CoveredRecording, CoveredRequest } from "../../model/target/selection.ts";
import { changedRows, tablesIn } from "../play/state/checkpoint.ts";
import type { JourneyRequest } from "./journey-requests.ts";

export function coveredRecording(all: readonly JourneyRequest[], coverage: Coverage | undefined): CoveredRecording {
  const tables = new Set(all.flatMap(({ after }) => [...tablesIn(after).keys()]));
  return { requests: all.map(coveredRequest), tables: [...tables], coverage };
}

function coveredRequest({
  route,
  request,
  windows = [],
  steps,
  reads,
  changes,
  responded,
  after,
}: JourneyRequest): CoveredRequest {
  return {
    route,
    method: request.method,
    path: request.path,
    windows,
    tables: steps.flatMap(({ tables, unnamed = [] }) => [...tables, ...unnamed]),
    reads,
    writes: changes.map(({ place }) => place),
    hasJob: changedRows(responded, after).length > 0,
  };
}
