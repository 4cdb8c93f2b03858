/**
 * Makes the database refuse each kind of write, one after another. The fault hits the next operation that makes that
 * write.
 */
import { messageOf } from "../core/fail.ts";
import type { Surroundings } from "../model/run/injection.ts";
import type { Micros } from "../model/target/operation.ts";
import { inject, prepare } from "../operations/faults/list.ts";
import { sleepUntil } from "./shapes/open-step.ts";
import type { PacedLoad } from "./shapes/running-load.ts";
import { type SampledWrite, writeText } from "./write-kinds.ts";

/** How long each try waits for its write. Most writes come at once, but those of a polling job take seconds. */
const WAITS_MS = [0, 0, 250, 750, 2_000];
/** The most writes of one kind to refuse in turn. A request may insert hundreds of rows. */
const MOMENTS_MAX = 4;

export interface Refusals {
  readonly writes: readonly SampledWrite[];
  /** The deadline of each round. */
  readonly rounds: readonly Micros[];
}

/** Resolves to descriptions of the kinds of write that it refused. */
export async function refuseWrites(load: PacedLoad, { writes, rounds }: Refusals): Promise<readonly string[]> {
  const hit = new Set<string>();
  const cure = await prepare(stepAt(1), surroundingsOf(load)).catch((error: unknown) => {
    load.hits.failure = messageOf(error);
  });
  if (cure === undefined) return [];
  try {
    for (const [round, until] of rounds.entries()) {
      for (const write of round === 0 ? writes : writes.filter((one) => hit.has(writeText(one)))) {
        // Refuses each occurrence separately, because an operation may write to one table twice: in its request and in
        // a handler.
        for (let moment = 1; moment <= Math.min(write.count, MOMENTS_MAX); moment += 1)
          if (await refuseOne(load, write, moment, until)) hit.add(writeText(write));
      }
    }
  } catch (error) {
    // Only notes the error, because an overloaded database may have no free connection for injecting the fault.
    load.hits.failure = messageOf(error);
  } finally {
    // A long transaction of the target can block the removal of the triggers. That is harmless, because they no longer
    // refuse anything.
    await cure().catch(() => undefined);
  }
  return [...hit];
}

async function refuseOne(load: PacedLoad, kind: SampledWrite, moment: number, until: Micros): Promise<boolean> {
  const { now } = load.stage;
  const ownWrites = { names: [], all: null, unnamed: [], ofJobs: [], kind };
  for (const ms of WAITS_MS) {
    if (load.signal.aborted || now() >= until) break;
    const { heal } = await inject(stepAt(moment), { ...surroundingsOf(load), ownWrites });
    await sleepUntil(load, Math.min(until, now() + ms * 1000));
    if ((await heal()).hasFired) return true;
  }
  return false;
}

function stepAt(moment: number) {
  return { fault: "write-refused", moment, isLastTried: false } as const;
}

function surroundingsOf({ stage }: PacedLoad): Surroundings {
  return { controls: stage.running.controls, replica: 0, referenceOf: String };
}
