/**
 * The `journeys` step of `.ci/run`. It runs a journey on each chosen service: the broken services of the zoo must fail,
 * and correct services must pass.
 */
import { shippedTargets, zooTargets } from "../../api/target/targets.ts";
import { runAsJourney } from "../testing/zoo-journey-run.ts";
import { CI_SEED } from "./part.ts";
import { recordResult } from "./results.ts";
import { BROKEN_JOURNEYS, CORRECT_JOURNEYS, type Group, partOf, STABLE_SEED } from "./zoo-part.ts";

const COMMAND = `run . --quick --bail --seed ${STABLE_SEED}`;
const [PASSED, FAILED, INCONCLUSIVE] = [0, 1, 3];

// Zoo entries come first, so that a lookup prefers them. They also describe the target's defect.
const targets = [...(await zooTargets()), ...(await shippedTargets())];

await Promise.all([checkAll(CORRECT_JOURNEYS, PASSED), checkAll(BROKEN_JOURNEYS, FAILED)]);

async function checkAll(groups: readonly Group[], expected: number): Promise<void> {
  const all = groups.flatMap(({ ids }) => ids);
  const chosen = CI_SEED === null ? all : partOf(groups, CI_SEED);
  const kind = expected === PASSED ? "correct" : "broken";
  if (chosen.length < all.length)
    recordResult("left", `the zoo as journeys: ${all.length - chosen.length} of ${all.length} ${kind} targets`);
  for (const id of chosen) await check(id, expected, true);
}

async function check(id: string, expected: number, mayRetry: boolean): Promise<void> {
  const began = performance.now();
  const target = targets.find((one) => one.id === id);
  const ran = target && (await runAsJourney(target, COMMAND, false));
  if (ran === undefined) throw new Error(`found ${id} in zoo-part.ts, expected a shipped target with a key`);
  if (ran.code === INCONCLUSIVE && mayRetry) {
    recordResult("retried", `journey ${id}: inconclusive`);
    return check(id, expected, false);
  }
  // Exit code 1 alone proves no failure, because Node.js also exits with 1 if it cannot load the command.
  const isRight = ran.code === expected && (expected === PASSED || ran.failures.length > 0);
  const result = isRight ? (ran.failures[0] ?? "passes") : `found exit code ${ran.code}, expected ${expected}`;
  const line = `journey ${id}: ${result} (${Math.round((performance.now() - began) / 1000)} s)`;
  process.stdout.write(isRight ? `✓ ${line}\n` : `✗ ${line}\n${ran.stderr}${ran.stdout}`);
  recordResult(isRight ? "passed" : "failed", line);
  if (!isRight) process.exitCode = 1;
}
