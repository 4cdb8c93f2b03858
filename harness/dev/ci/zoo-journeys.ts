/**
 * The `journeys` step of `.ci/run`. It tests each chosen service as its user would: a broken service of the zoo must
 * fail for its defect, and a correct service must pass.
 */
import { shippedTargets, zooTargets } from "../../api/target/targets.ts";
import { runAsJourney } from "../testing/zoo-journey-run.ts";
import { CI_SEED } from "./part.ts";
import { recordResult } from "./results.ts";
import { NEED_CONTRACT, SYMPTOMS } from "./zoo-journey-facts.ts";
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
  if (target === undefined) throw new Error(`found ${id} in zoo-part.ts, expected a shipped target`);
  const ran = await runAsJourney(target, COMMAND, NEED_CONTRACT.includes(id));
  if (ran.code === INCONCLUSIVE && mayRetry) {
    recordResult("retried", `journey ${id}: inconclusive`);
    return check(id, expected, false);
  }
  // Exit code 1 alone proves no failure, because Node.js also exits with 1 if it cannot load the command.
  const [symptom = /./] = SYMPTOMS.find(([, ids]) => ids.includes(id)) ?? [];
  const failure = ran.failures.find((one) => symptom.test(one));
  const isRight = ran.code === expected && (expected === PASSED || failure !== undefined);
  const wanted = expected === PASSED ? expected : `${expected} and a failure that matches ${symptom}`;
  const result = isRight ? (failure ?? "passes") : `found exit code ${ran.code}, expected ${wanted}`;
  const line = `journey ${id}: ${result} (${Math.round((performance.now() - began) / 1000)} s)`;
  process.stdout.write(isRight ? `✓ ${line}\n` : `✗ ${line}\n${ran.stderr}${ran.stdout}`);
  recordResult(isRight ? "passed" : "failed", line);
  if (!isRight) process.exitCode = 1;
}
