/** The warning of a bench about other work on its machine. */
import { BUSY_SHARE } from "../../report/measurement.ts";

export function busyCaveats(share: number): readonly string[] {
  if (share < BUSY_SHARE) return [];
  return [
    `The machine was busy (other processes used ${Math.round(share * 100)} % of its CPU): measure on an idle one.`,
  ];
}
