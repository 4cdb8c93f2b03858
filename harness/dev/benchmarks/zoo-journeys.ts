/**
 * Does a journey of one request find the defects that operations find? `node dist/harness/dev/benchmarks/zoo-journeys.js
 * [id…]` prints the failures of each target of the zoo with a key. Each command follows only if the one before it passes.
 */
import { spawnSync } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import { type ZooTarget, zooTargets } from "../../api/target/targets.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { MAIN } from "../testing/command.ts";
import { writeJourneyOf } from "../testing/zoo-journey.ts";

const COMMANDS = ["run . --quick --bail", "run . --bail", "fuzz . --seed 1 --budget 90s"];

const ids = process.argv.slice(2);
const targets = (await zooTargets()).filter(
  ({ id, part }) => part === undefined && (ids.length === 0 || ids.includes(id)),
);

for (const target of targets) {
  const cwd = resolve("reports", "latest", "zoo-journeys", target.id);
  await mkdir(cwd, { recursive: true });
  if ((await writeJourneyOf(target.path, cwd, isAboutCalls(target))) === undefined) continue;
  let [last, status]: [string, number | null] = ["", 0];
  for (const command of COMMANDS) {
    if (status !== 0) break;
    [last, status] = [command, spawnSync(process.execPath, [MAIN, ...command.split(" ")], { cwd }).status];
  }
  const report = await readReport(join(cwd, "reports", "latest", "report.json")).catch(() => undefined);
  const failures = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  const words = failures.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`);
  process.stdout.write(`${[target.id, last, `exit ${status}`, words.join("; ")].join("\t")}\n`);
}

function isAboutCalls({ declared, seenIn }: ZooTarget): boolean {
  return [...declared, ...seenIn].some((id) => /downstream|blind|processor|call\b/.test(id));
}
