/** Turns the failures of a batch into one short sequence that fails when it runs alone. */
import { counted } from "../../core/counted.ts";
import type { Progress } from "../../model/run/progress.ts";
import { isShared, type Sequence } from "../../model/run/sequence.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { firstBatch } from "../../operations/plan/sequence-batch.ts";
import { bySimplicity, simplerSequences } from "../../operations/plan/sequence-shrinker.ts";
import type { FailedSequence, RunBatch } from "./batch-runner.ts";

const REPEATS = 3;

export interface Shrinking {
  readonly runBatch: RunBatch;
  readonly batchSize: number;
  /**
   * The deadline, on the clock of `performance.now()`. Shrinking then stops, and the simplest sequence so far is rerun
   * to confirm it.
   */
  readonly until: number;
  readonly progress: Progress;
}

interface Hunt extends Shrinking {
  /**
   * The invariant that a shorter sequence must still violate, so that a double charge does not shrink to a wrong
   * header.
   */
  readonly invariant: string;
}

/** Resolves to whether the worst failure was confirmed. */
export async function shrinkAndConfirm(failures: readonly FailedSequence[], shrinking: Shrinking): Promise<boolean> {
  const [worst] = failures.toSorted((one, other) => rankOf(one) - rankOf(other));
  if (worst === undefined) return false;
  const hunt = { ...shrinking, invariant: worst.invariant };
  const suspects = failing(failures, hunt);
  const shortest = await shrink(suspects[0] ?? worst.sequence, hunt);
  if (await confirm(shortest, hunt)) return true;
  // The shortest sequence failed only together with others, or by chance. A longer one is more likely to fail alone.
  for (const suspect of suspects.toReversed()) {
    if (performance.now() > hunt.until) break;
    if (!(await failsAlone(suspect, hunt))) continue;
    await confirm(await shrink(suspect, { ...hunt, batchSize: 1 }), hunt);
    return true;
  }
  return false;
}

async function shrink(start: Sequence, hunt: Hunt): Promise<Sequence> {
  const tried = new Set<string>();
  let best = start;
  while (performance.now() < hunt.until) {
    const untried = simplerSequences(best).filter((one) => !tried.has(JSON.stringify(one)));
    const cheap = untried.filter(({ steps }) => !steps.some(isShared));
    const sequences = firstBatch(cheap.length > 0 ? cheap : untried, hunt.batchSize);
    if (sequences.length === 0) break;
    const text = `${hunt.invariant} failed: shrinking ${counted(best.steps.length, "step")}`;
    // Only the first round shows the time limit. Otherwise a log would get a line for each round.
    hunt.progress.step(text, tried.size === 0 ? hunt.until - performance.now() : undefined);
    const { failures } = await hunt.runBatch({ purpose: "shrink", sequences });
    for (const one of sequences) tried.add(JSON.stringify(one));
    best = failing(failures, hunt)[0] ?? best;
  }
  return best;
}

async function confirm(sequence: Sequence, hunt: Hunt): Promise<boolean> {
  let hasFailed = false;
  for (let repeat = 0; repeat < REPEATS; repeat += 1) {
    if (await failsAlone(sequence, hunt)) hasFailed = true;
    if (hasFailed && performance.now() > hunt.until) break;
  }
  return hasFailed;
}

async function failsAlone(sequence: Sequence, hunt: Hunt): Promise<boolean> {
  hunt.progress.step(`${hunt.invariant} failed: repeating ${counted(sequence.steps.length, "step")}`);
  const { failures } = await hunt.runBatch({ purpose: "confirm", sequences: [sequence] });
  return failing(failures, hunt).length > 0;
}

/** The sequences that violated this invariant, simplest first. */
function failing(failures: readonly FailedSequence[], { invariant }: Hunt): readonly Sequence[] {
  const sequences = failures.filter((one) => one.invariant === invariant).map(({ sequence }) => sequence);
  return [...new Set(sequences)].sort(bySimplicity);
}

function rankOf({ harm }: FailedSequence): number {
  return harm === undefined ? HARM_IDS.length : HARM_IDS.indexOf(harm);
}
