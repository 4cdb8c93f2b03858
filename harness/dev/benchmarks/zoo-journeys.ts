/**
 * Checks whether a journey finds the same defects as `operations` do.
 * `node dist/harness/dev/benchmarks/zoo-journeys.js [id…]` prints the failures of each zoo target. Each command runs
 * only if the previous command passes.
 */
import { zooTargets } from "../../api/target/targets.ts";
import { runAsJourney } from "../testing/zoo-journey-run.ts";

const COMMANDS = ["run . --quick --bail", "run . --bail", "fuzz . --seed 1 --budget 90s"];

// `--no-contract` leaves out the contract of each target, and `--quick` all commands but the first.
const given = process.argv.slice(2);
const ids = given.filter((one) => !one.startsWith("--"));
const commands = given.includes("--quick") ? COMMANDS.slice(0, 1) : COMMANDS;
const targets = (await zooTargets()).filter(({ id }) => ids.length === 0 || ids.includes(id));

for (const target of targets) {
  for (const command of commands) {
    const ran = await runAsJourney(target, command, !given.includes("--no-contract"));
    if (ran.code === 0 && command !== commands.at(-1)) continue;
    process.stdout.write(`${[target.id, command, `exit ${ran.code}`, ran.failures.join("; ")].join("\t")}\n`);
    break;
  }
}
