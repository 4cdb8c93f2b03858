/**
 * The zoo steps of `.ci/run`. They run `idemproof zoo --quick` on the broken services, or with `--clients` on the
 * clients.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { zooTargets } from "../../api/target/targets.ts";
import { zooClients } from "../../cli/zoo/zoo-clients.ts";
import { CI_SEED } from "./part.ts";
import { recordResult } from "./results.ts";
import { partOf, STABLE_CLIENTS, STABLE_SEED, STABLE_TARGETS } from "./zoo-part.ts";
import { rowsOf, withOneRetry, type ZooOutput, type ZooRow } from "./zoo-retry.ts";

const MAIN = join(import.meta.dirname, "..", "..", "cli", "main.js");

const hasClients = process.argv.includes("--clients");
const all = (hasClients ? await zooClients() : await zooTargets()).map(({ id }) => id);
const chosen = CI_SEED === null ? all : partOf(hasClients ? STABLE_CLIENTS : STABLE_TARGETS, CI_SEED);
if (chosen.length < all.length)
  recordResult("left", `the zoo: ${all.length - chosen.length} of ${all.length} ${hasClients ? "clients" : "targets"}`);

const rows = withOneRetry(
  runZoo(chosen, "zoo"),
  (ids) => runZoo(ids, "zoo-retry"),
  ({ id, details }) => recordResult("retried", `zoo ${id}: ${details}`),
);
for (const { id, outcome, details } of rows) {
  const line = outcome === "right" ? `zoo ${id}` : `zoo ${id}: ${outcome} ${details}`;
  process.stdout.write(`${outcome === "right" ? "✓" : "✗"} ${line}\n`);
  recordResult(outcome === "right" ? "passed" : "failed", line);
}
if (rows.some(({ outcome }) => outcome !== "right")) process.exitCode = 1;

function runZoo(ids: readonly string[], folder: string): readonly ZooRow[] {
  // The nightly run of the whole zoo uses new seeds. Targets for `fuzz` define their own seeds.
  const seed = CI_SEED === null ? [] : ["--seed", String(STABLE_SEED)];
  const choices = [...process.argv.slice(2), ...seed, "--target", ids.join(",")];
  const args = [MAIN, "zoo", "--quick", "--json", ...choices, "--report-dir", join("reports", "latest", folder)];
  const { status, stdout } = spawnSync(process.execPath, args, {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  const found = stdout === "" || JSON.parse(stdout).error ? [] : rowsOf(JSON.parse(stdout) as ZooOutput);
  const isExplained = status === 0 ? found.length > 0 : found.some(({ outcome }) => outcome !== "right");
  if (!isExplained)
    throw new Error(`the zoo ended with exit code ${status}, which its rows do not explain:\n${stdout}`);
  return found;
}
