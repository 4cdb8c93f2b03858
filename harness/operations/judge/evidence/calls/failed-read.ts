/** Whether a fault hit a read from a dependency. Such a fault has fired, although the read has no effect to count. */
import type { History } from "../../../../model/run/history.ts";

export function hasFailedRead({ outbound, faults }: History): boolean {
  const windows = faults.filter(({ fault }) => fault === "processor");
  return (outbound?.calls ?? []).some(
    ({ result, cut, at }) =>
      result === "read" && cut !== undefined && windows.some(({ from, until }) => from <= at && at <= until),
  );
}
