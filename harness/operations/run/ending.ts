/** How a run ended, and whether all parts of the environment were running until then. */

import type { Ending } from "../../model/run/event.ts";
import type { Micros } from "../../model/target/operation.ts";
import { addressOf, placeOf } from "../../service/network/address.ts";
import { isReached } from "../../service/network/port.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import type { Stages } from "./running-order.ts";

export interface End {
  readonly ending: Ending;
  readonly message: string | null;
  /** True if Idemproof itself failed while the environment was intact, so the violations found so far still count. */
  readonly keepsFailures?: true;
}

/**
 * Corrects the ending if the environment failed, which invalidates all results, or if the target exited after its last
 * response.
 */
export async function endingOf(stages: Stages, finished: End): Promise<End> {
  const losses = await Promise.all(stages.map(({ running }) => lossOf(running)));
  const lost = losses.find((loss) => loss !== null) ?? null;
  if (lost !== null) return { ending: "failed", message: lost };
  const ended = stages.map(({ running }) => running.ended()).find((one) => one !== null) ?? null;
  return finished.ending === "done" && ended !== null ? { ending: "target-lost", message: ended } : finished;
}

const LOOK_EVERY_MS = 50;

/**
 * The returned function stops the watch and says since when a part of the environment has been down, or null. A part
 * that came back, as after a fault, does not count.
 */
export function watchLosses(stages: Stages): () => Micros | null {
  const [{ now }] = stages;
  let whole = now();
  let isWhole = true;
  const look = (): void => {
    isWhole = stages.every(({ running }) => running.environmentEnded() === null);
    if (isWhole) whole = now();
  };
  const timer = setInterval(look, LOOK_EVERY_MS).unref();
  return () => {
    clearInterval(timer);
    look();
    return isWhole ? null : whole;
  };
}

/**
 * Describes the part of the environment that went down, or returns null. Also connects to PostgreSQL, because Idemproof
 * monitors only servers that it started.
 */
async function lossOf({ environmentEnded, databases: { postgres } }: RunningTarget): Promise<string | null> {
  const ended = environmentEnded();
  if (ended !== null || postgres === undefined) return ended;
  return (await isReached(addressOf(postgres)))
    ? null
    : `PostgreSQL at ${placeOf(postgres)} no longer accepts connections`;
}
