/** Tests one of the services in `targets/` as its user would: `init` completes a journey, and a quick run follows. */
import { mkdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import type { ZooTarget } from "../../api/target/targets.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { idemproof, type Ran } from "./command.ts";
import { writeJourneyOf } from "./zoo-journey.ts";

type Shipped = Pick<ZooTarget, "id" | "path"> & Partial<ZooTarget>;

/** The zoo shortens these times, because its operations wait for them. A real service has longer ones. */
const [LEASE_MS, RETENTION_MS] = [30_000, 86_400_000];

export interface JourneyRun extends Ran {
  /** A one-line description of each failure cause in the report. */
  readonly failures: readonly string[];
}

export async function runAsJourney(target: Shipped, command: string, hasContract: boolean): Promise<JourneyRun> {
  const directory = resolve("reports", "latest", "zoo-journeys", target.id);
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  await writeJourneyOf(target.path, directory, isAboutCalls(target), (file) => asInProduction(file, hasContract));
  const init = await idemproof(["init", "target.yaml", "--yes"], { directory });
  if (init.code !== 0) return { ...init, failures: [] };
  const ran = await idemproof(command.split(" "), { directory });
  // Allow a missing report, because a run that fails to start writes none. The exit code and the output then show the
  // reason.
  const report = await readReport(join(directory, "reports", "latest", "report.json")).catch(() => undefined);
  const causes = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  return { ...ran, failures: causes.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`) };
}

function asInProduction({ contract, tables: _, ...file }: TargetFile, hasContract: boolean): TargetFile {
  const { FAILPOINTS_URL: __, ...env } = file.start?.env ?? {};
  const isTimed = "LEASE_MS" in env;
  const times = isTimed && { leaseMs: LEASE_MS, retentionMs: RETENTION_MS };
  const start = { ...file.start, env: { ...env, ...(isTimed && { LEASE_MS, RETENTION_MS }) } };
  return { ...file, start, ...(hasContract && { contract: { ...Object(contract), ...times } }) } as TargetFile;
}

/** A correct service gets its operation with a call, because that has more ways to raise a false alarm. */
function isAboutCalls({ declared = [], seenIn = [] }: Shipped): boolean {
  return (
    declared.length === 0 ||
    [...declared, ...seenIn].some((id) => /downstream|blind|processor|call\b|resource|reconciler/.test(id))
  );
}
