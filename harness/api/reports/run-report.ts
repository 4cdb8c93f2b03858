/** The report of a judged run, of operations or of journeys. */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { KnownFile } from "../../report/known-file.ts";
import type { Report } from "../../report/report.ts";
import { makeReport } from "./make-report.ts";
import { withScripts } from "./with-scripts.ts";

/** `known` is used only to separate the causes of known failures from those of new ones. */
export function reportOf(judgement: Judgement, known?: readonly KnownFile[]): Report {
  return withScripts(makeReport(judgement, known), judgement);
}
