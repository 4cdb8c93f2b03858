/**
 * Does a journey of one request find the defects that operations find? `node dist/harness/dev/benchmarks/zoo-journeys.js
 * [id…]` prints the failures of each target of the zoo with a key. A whole run follows a quick one that passes.
 */
import { spawnSync } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { readReport } from "../../api/reports/report-file.ts";
import { type ZooTarget, zooTargets } from "../../api/target/targets.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";
import { MAIN } from "../testing/command.ts";
import { writeJourneyOf } from "../testing/zoo-journey.ts";

const ids = process.argv.slice(2);
const targets = (await zooTargets()).filter(
  ({ id, part }) => part === undefined && (ids.length === 0 || ids.includes(id)),
);

for (const target of targets) {
  const cwd = resolve("reports", "latest", "zoo-journeys", target.id);
  await mkdir(cwd, { recursive: true });
  if ((await writeJourneyOf(target.path, cwd, isAboutCalls(target))) === undefined) continue;
  const run = (...flags: string[]) => spawnSync(process.execPath, [MAIN, "run", ".", ...flags], { cwd }).status;
  const quick = run("--quick");
  const status = quick === 0 ? run() : quick;
  const report = await readReport(join(cwd, "reports", "latest", "report.json")).catch(() => undefined);
  const failures = report ? toldCauses(report).filter(({ isAdvice }) => !isAdvice) : [];
  const words = failures.map(({ lead }) => lead.route?.problem ?? `${lead.invariant} in ${lead.scenario}`);
  process.stdout.write(
    `${[target.id, quick === 0 ? "whole" : "quick", `exit ${status}`, words.join("; ")].join("\t")}\n`,
  );
}

function isAboutCalls({ declared, seenIn }: ZooTarget): boolean {
  return [...declared, ...seenIn].some((id) => /downstream|blind|processor|call\b/.test(id));
}
