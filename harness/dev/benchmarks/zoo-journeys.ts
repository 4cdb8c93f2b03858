/**
 * Does a journey of one request find the defects that operations find?
 * `node dist/harness/dev/benchmarks/zoo-journeys.js [id…]` prints the first failure of each target of the zoo with a key.
 */
import { spawnSync } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import { shippedTargets, zooTargets } from "../../api/target/targets.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { MAIN } from "../testing/command.ts";
import { writeJourneyOf } from "../testing/zoo-journey.ts";

const ids = process.argv.slice(2);
const targets = (await shippedTargets()).filter(({ id, kind }) => (ids.length > 0 ? ids.includes(id) : kind === "zoo"));

const aboutCalls = (await zooTargets())
  .filter(({ declared, seenIn }) =>
    /downstream|blind|processor|call/.test([...declared, ...seenIn].join().replaceAll("caller", "")),
  )
  .map(({ id }) => id);

for (const { id, path } of targets) {
  const cwd = resolve("reports", "latest", "zoo-journeys", id);
  await mkdir(cwd, { recursive: true });
  const file = await writeJourneyOf(path, cwd, aboutCalls.includes(id));
  if (file === undefined) continue;
  const { status, stderr } = spawnSync(process.execPath, [MAIN, "run", file, "--quick"], { cwd, encoding: "utf8" });
  const report = await readReport(join(cwd, "reports", "latest", "report.json")).catch(() => undefined);
  const failures = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  const words = failures.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`);
  const reason = report?.scenarios.find(({ verdict }) => verdict === "inconclusive")?.reasons[0] ?? report?.reasons[0];
  const found = words.join("; ") || (report ? (reason ?? "") : stderr.trim());
  process.stdout.write(`${id}\t${report?.verdict ?? `exit ${status}`}\t${found}\n`);
}
