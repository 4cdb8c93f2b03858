/** Builds the error message for a failed effect query, including the query's line in the target file. */

import type { GroundTruthReading } from "../../../model/run/event.ts";
import type { Target } from "../../../model/target/target.ts";

export function unreadableText({ file, places = {} }: Target, { failure, failedSource }: GroundTruthReading): string {
  const place = failedSource && places[failedSource];
  return place === undefined
    ? `${file.name}: the effects could not be read: ${failure}`
    : `${place}: a query of the target file failed: ${failure}`;
}
