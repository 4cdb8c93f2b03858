/** Runs a shipped target as a journey of one request. */
import { mkdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import type { ZooTarget } from "../../api/target/targets.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { idemproof, type Ran } from "./command.ts";
import { writeJourneyOf } from "./zoo-journey.ts";

type Shipped = Pick<ZooTarget, "id" | "path"> & Partial<ZooTarget>;

export interface JourneyRun extends Ran {
  /** One line for each cause. */
  readonly failures: readonly string[];
}

/** Resolves to undefined if the target uses no key, or tests a `related` group. */
export async function runAsJourney(
  target: Shipped,
  command: string,
  hasContract = true,
): Promise<JourneyRun | undefined> {
  const directory = resolve("reports", "latest", "zoo-journeys", target.id);
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  if ((await writeJourneyOf(target.path, directory, isAboutCalls(target), hasContract)) === undefined) return undefined;
  const ran = await idemproof(command.split(" "), { directory });
  // A run that does not start has no report. Its exit code and its output say why.
  const report = await readReport(join(directory, "reports", "latest", "report.json")).catch(() => undefined);
  const causes = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  return { ...ran, failures: causes.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`) };
}

function isAboutCalls({ declared = [], seenIn = [] }: Shipped): boolean {
  return [...declared, ...seenIn].some((id) => /downstream|blind|processor|call\b/.test(id));
}
