/** The zoo steps of `.ci/run`. The arguments go to `idemproof zoo --quick`. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { recordResult } from "./results.ts";
import { rowsOf, withOneRetry, type ZooOutput, type ZooRow } from "./zoo-retry.ts";

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");

const rows = withOneRetry(runZoo, ({ id, details }) => recordResult("retried", `zoo ${id}: ${details}`));
for (const { id, outcome, details } of rows) {
  const line = outcome === "right" ? `zoo ${id}` : `zoo ${id}: ${outcome} ${details}`;
  process.stdout.write(`${outcome === "right" ? "✓" : "✗"} ${line}\n`);
  recordResult(outcome === "right" ? "passed" : "failed", line);
}
if (rows.some(({ outcome }) => outcome !== "right")) process.exitCode = 1;

function runZoo(ids: readonly string[]): readonly ZooRow[] {
  // A retry keeps the reports of the first run.
  const retry = ids.length === 0 ? [] : ["--target", ids.join(","), "--report-dir", "reports/latest/zoo-retry"];
  const args = [MAIN, "zoo", "--quick", "--json", ...process.argv.slice(2), ...retry];
  const { status, stdout } = spawnSync(process.execPath, args, {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  const found = stdout === "" ? [] : rowsOf(JSON.parse(stdout) as ZooOutput);
  const isExplained = status === 0 ? found.length > 0 : found.some(({ outcome }) => outcome !== "right");
  if (!isExplained)
    throw new Error(`the zoo ended with exit code ${status}, which its rows do not explain:\n${stdout}`);
  return found;
}
