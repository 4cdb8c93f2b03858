/** Adds one failure to a file of known failures. Unlike `accept all`, it accepts nothing else of the run. */

import { withCommentsOf } from "../../core/json-comments.ts";
import { knownFileOf } from "../../report/known.ts";
import { type KnownFile, knownFileText } from "../../report/known-file.ts";
import { reportsIn } from "../../report/parts/report-parts.ts";
import type { Report } from "../../report/report.ts";
import { type ToldCause, toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { hasAny } from "../../report/without-withheld.ts";
import { knownIn } from "../reports/report-file.ts";

export const KNOWN_FILE = "known.json";
export const KNOWN_KEY_COMMENT = "accepted failures; only new ones fail a run";

/** `text` is the content of the file at `path`, if any. `note` comes first in each entry, so reviewers see it. */
export function withKnownFailure(
  path: string,
  text: string | undefined,
  report: Report,
  { id, title }: ToldCause,
  note = title,
): string {
  const { format, failures: all, tried, routes, checked } = knownFileOf(reportsIn(report));
  const failures = all.filter(({ finding }) => finding === id).map((one) => ({ note, ...one }));
  const ofFailures = <Value>(byRoute: Record<string, Value> = {}) =>
    Object.fromEntries(Object.entries(byRoute).filter(([route]) => failures.some((one) => one.operation === route)));
  const inconclusive = { scenarios: [], reasons: [] };
  const added: KnownFile = {
    format,
    failures,
    tried: ofFailures(tried),
    routes: ofFailures(routes),
    inconclusive,
    checked,
  };
  if (text === undefined) return knownFileText(knownFileOf([added]));
  return withCommentsOf(text, knownFileText(knownFileOf([knownIn(path, text), added])));
}

/** The failures that the incomplete repair of a route leaves. */
export function remainingFailures(report: Report, route: string): readonly ToldCause[] {
  const { failures = [] } = report.against?.incomplete?.find((one) => one.route === route) ?? {};
  return toldCauses(report).filter((cause) => hasAny(cause, failures));
}
