/** Explains the number of skipped scenarios in the last line. Most skips are not coverage gaps. */
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { gapsOf } from "./gaps.ts";

/**
 * Returns a line such as `skipped 46 scenarios: 24 because of --quick, 22 that could not run`, or no line if all ran.
 */
export function skipCountLines(report: Report): readonly string[] {
  const { quick, leftOut, inapplicable, undescribed, impossible } = gapsOf(report).skips;
  const parts = [
    [inapplicable, "for features that this service or its contract lacks"],
    [undescribed, "that the target file could enable"],
    [quick, "because of --quick"],
    [leftOut, "left out of this run"],
    [impossible, "that could not run"],
  ] as const;
  const all = parts.reduce((sum, [count]) => sum + count, 0);
  const texts = parts.flatMap(([count, why]) => (count === 0 ? [] : `${count} ${why}`));
  return all === 0 ? [] : [`skipped ${counted(all, "scenario")}: ${texts.join(", ")}`];
}
