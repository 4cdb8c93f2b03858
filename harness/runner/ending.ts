/** How a run ended, and whether the lab was whole until then. */

import { isReached } from "../environment/port.ts";
import type { RunningTarget } from "../environment/running-target.ts";
import type { Ending } from "../model/run/event.ts";
import type { Micros } from "../model/target/operation.ts";
import { addressOf, placeOf } from "../probes/address.ts";
import type { Stages } from "./running-order.ts";

export interface End {
  readonly ending: Ending;
  readonly message: string | null;
}

/** Without the lab nothing counts; and a target may end after its last answer. */
export async function endingOf(stages: Stages, played: End): Promise<End> {
  const losses = await Promise.all(stages.map(({ running }) => lossOf(running)));
  const lost = losses.find((loss) => loss !== null) ?? null;
  if (lost !== null) return { ending: "failed", message: lost };
  const ended = stages.map(({ running }) => running.ended()).find((one) => one !== null) ?? null;
  return played.ending === "done" && ended !== null ? { ending: "target-lost", message: ended } : played;
}

const LOOK_EVERY_MS = 50;

/** Returns since when the lab has lacked a part of itself. What a fault ends on purpose is soon there again. */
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

/** What the lab lost, in words. A database server that it did not start is not watched, and is asked. */
async function lossOf({ environmentEnded, databases: { postgres } }: RunningTarget): Promise<string | null> {
  const ended = environmentEnded();
  if (ended !== null || postgres === undefined) return ended;
  return (await isReached(addressOf(postgres)))
    ? null
    : `PostgreSQL at ${placeOf(postgres)} takes no connection any more`;
}
