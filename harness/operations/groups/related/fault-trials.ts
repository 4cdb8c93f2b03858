/** Runs a clean sequence once to learn the writes and calls of its handlers, and then once for each fault at them. */

import { counted } from "../../../core/counted.ts";
import { faultInWords } from "../../../model/run/handler-words.ts";
import type { HandlerPoint, TrialPlan } from "../../../model/run/trial-plan.ts";
import { type Faulted, faultOf, membersIn } from "../../../model/run/trial-steps.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { faultTrials, killsAtCalls } from "../../plan/trials/handler-faults.ts";
import { pointsDuring } from "../handler-fault.ts";
import { touchesOldItems } from "./due-items.ts";
import type { ObjectRunner } from "./object-runner.ts";

/**
 * Resolves to sentences about the faults that were left out. `killsMax` limits the kills, because each needs a replica
 * restart.
 */
export async function playFaults(
  runner: ObjectRunner,
  all: readonly Faulted[],
  killsMax: number,
  isQuick = false,
): Promise<readonly string[]> {
  if (all.every(({ events }) => events.length === 0)) return [];
  const { running, target } = runner.stage;
  const { name, kind } = runner.group;
  const plans: TrialPlan[] = [];
  for (const one of all) plans.push(...(await faultTrialsOf(runner, one)));
  const kills = plans.filter((plan) => faultOf(plan)?.fault.id === "kill");
  // Do not kill while background jobs run, because that would also end the jobs of other objects.
  const canKill = running.controls.kill !== undefined && !runner.pace.isInStep && target.file.start !== undefined;
  const isCommand = runner.group.members.some(({ command }) => command !== undefined);
  // A command that reprocesses all old items gets a kill for each item. A quick run keeps only the first and the last
  // kills.
  const half = Math.ceil(killsMax / 2);
  const ofOldItems = isCommand && isQuick && (await touchesOldItems(runner)) ? kills.slice(half, -half) : [];
  const spared = isCommand ? ofOldItems : canKill ? spread(kills).slice(killsMax) : kills;
  const due = plans.filter((plan) => !spared.includes(plan));
  await runner.play(due);
  const left = due.flatMap((plan) => (runner.trials.some((trial) => trial.plan === plan) ? [] : (faultOf(plan) ?? [])));
  const why =
    canKill || isCommand ? "`fuzz` injects all" : "they need a started service without work after its responses";
  const words = left.map(({ member, fault }) => `${member} with ${faultInWords(fault)}`);
  return [
    ...(words.length === 0 ? [] : [`these faults were not reached: ${[...new Set(words)].join("; ")}`]),
    ...(spared.length === 0
      ? []
      : [`${name} got ${kills.length - spared.length} of its ${counted(kills.length, "kill")}: ${why}`]),
    ...(running.storeProxies.length === 0
      ? [
          `${isCommand ? "no run" : "no handler"} got ${running.controls.sqlite ? "" : "a refused write or "}a kill${isCommand ? " outside of its calls" : ""}, because no store proxy sees the database`,
        ]
      : []),
    ...(runner.pace.afterMessageMs > 0
      ? [
          isKeyless(kind)
            ? `the work after the response to ${name} got only bursts, and no faults or interleavings`
            : "the work after the response to an event got no faults",
        ]
      : []),
  ];
}

async function faultTrialsOf(runner: ObjectRunner, faulted: Faulted): Promise<readonly TrialPlan[]> {
  const { sequence, events, hasDuplicates } = faulted;
  if (events.length === 0) return [];
  const points = new Map<string, readonly HandlerPoint[]>();
  await runner.playOwn(sequence, async (trial) => {
    if (runner.pace.isInStep) await runner.pause("afterSetupMs");
    for (const step of sequence.steps) {
      const [member = ""] = membersIn(step);
      const hear = async (send: () => Promise<unknown>) => {
        points.set(member, await pointsDuring(runner.stage, send));
      };
      await runner.step(trial, step, events.includes(member) ? hear : undefined);
    }
    return false;
  });
  const pointsOf = (member: string) => points.get(member) ?? [];
  const unseen = runner.group.members.filter(
    ({ name, command }) => command !== undefined && pointsOf(name).every(({ kind }) => kind !== "commit"),
  );
  return [
    ...faultTrials(sequence, pointsOf, hasDuplicates),
    ...unseen.flatMap(({ name }) => killsAtCalls(sequence, name, pointsOf(name))),
  ];
}

/** Sorts the kill trials round-robin by handler, so that a limit on kills is spread over all handlers. */
function spread(kills: readonly TrialPlan[]): readonly TrialPlan[] {
  const rankOf = (plan: TrialPlan): number =>
    kills.filter((one) => faultOf(one)?.member === faultOf(plan)?.member).indexOf(plan);
  return kills.toSorted((one, other) => rankOf(one) - rankOf(other));
}
