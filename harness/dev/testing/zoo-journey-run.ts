/** Converts one of the services in `targets/` to a journey of one request, and runs Idemproof on it. */
import { mkdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import type { ZooTarget } from "../../api/target/targets.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { idemproof, type Ran } from "./command.ts";
import { writeJourneyOf } from "./zoo-journey.ts";

type Shipped = Pick<ZooTarget, "id" | "path"> & Partial<ZooTarget>;

export interface JourneyRun extends Ran {
  /** A one-line description of each failure cause in the report. */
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
  // Allow a missing report, because a run that fails to start writes none. The exit code and the output then show the
  // reason.
  const report = await readReport(join(directory, "reports", "latest", "report.json")).catch(() => undefined);
  const causes = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  return { ...ran, failures: causes.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`) };
}

function isAboutCalls({ declared = [], seenIn = [] }: Shipped): boolean {
  return [...declared, ...seenIn].some((id) => /downstream|blind|processor|call\b/.test(id));
}
