/** Sends two messages about the same object, and runs their statements in one planned interleaving. */

import type { ObjectStep } from "../../../model/run/trial-plan.ts";
import { isCommand } from "../../../model/target/command.ts";
import type { Member } from "../../../service/sending/member.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { schedulerPartsOf } from "../../run/interleavings/interleavings.ts";
import { recordInterleaving } from "../../run/interleavings/record-interleaving.ts";
import { runInterleaving, type SchedulerOptions } from "../../run/interleavings/scheduler.ts";
import type { ScenarioStage } from "../../run/stage.ts";

/** Limit for holding requests. Some database clients abort a transaction after as little as 5 s. */
const HELD_MS = 4_000;

export type Interleave = Extract<ObjectStep, { do: "interleave" }>;
export type SchedulerParts = Pick<SchedulerOptions, "blockersOf" | "catalogueOf" | "isHarmless">;

export interface Interleaved {
  readonly trial: Trial;
  readonly pair: readonly [Member, Member];
  readonly step: Interleave;
  /** The interleaving's number within its pair, from 1. */
  readonly number: number;
}

export async function interleave(
  stage: ScenarioStage,
  { trial, pair, step, number }: Interleaved,
  parts: SchedulerParts,
) {
  const { running, signal, now, habits } = stage;
  const built = [trial.build(pair[0], 0), trial.build(pair[1], 1)] as const;
  const requestOf = (side: 0 | 1) => {
    const proxy = running.storeProxies[side];
    if (proxy === undefined) throw new Error("an interleaving needs two replicas with a store proxy each");
    return { proxy, keyNames: [trial.marker], send: () => trial.sendBuilt([pair[side]], [built[side]]) };
  };
  const { request } = built[0];
  const awayMs = isCommand(request) ? running.commands?.patienceMs(request.path) : undefined;
  // Allow two start-up times, because two commands may start one after the other.
  const until = performance.now() + HELD_MS + 2 * (awayMs ?? 0);
  const options = { ...parts, habits, now, signal, until, ...(awayMs && { awayMs }) };
  const scheduled = await runInterleaving([requestOf(0), requestOf(1)], { moves: step.moves }, options);
  if (scheduled.followed !== "exactly") habits.startsTogether = false;
  recordInterleaving(
    { stage, scenario: stage.scenario },
    { start: "fresh", endpoint: pairInWords(step.members) },
    built,
    { ...scheduled, number },
  );
  return scheduled;
}

/** Runs a given interleaving outside a search. */
export async function interleaveAgain(stage: ScenarioStage, interleaved: Interleaved): Promise<void> {
  await using waits = await stage.running.lockWaits(stage.signal);
  await interleave(stage, interleaved, { ...(await schedulerPartsOf(waits)), isHarmless: () => false });
}

export function pairInWords([one, other]: readonly string[]): string {
  return one === other ? `${one} twice` : `${one} and ${other}`;
}
