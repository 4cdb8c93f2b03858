/** Kills a request, and then the retry that has taken over its key. A third request must be able to take over again. */

import type { GeneratedStep } from "../../../../model/run/generated-plan.ts";
import { trialOf } from "../../../../model/run/trial-steps.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { takeGeneratedSteps } from "../../../play/steps/generated-steps.ts";
import { settingsOf } from "../../experiments/life/key-life.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { leasedEffect } from "../../keys/key-experiments.ts";

export async function trySecondTakeover(route: JourneyRoute): Promise<void> {
  const { run, name, plays } = route;
  const { pauseMs: agedMs = AGES_MS.claim } = settingsOf(route);
  const at = agedMs > 0 ? await leasedEffect(route) : undefined;
  if (at === undefined) return;
  // Two restarts are slow. A paused request leaves the same claim as a killed one, so pauses show whether they are needed.
  const request = { do: "deliver", members: [name] } as const;
  const steps: readonly GeneratedStep[] = [
    { ...request, pausesAt: at },
    { ...request, pausesAt: at, afterMs: agedMs },
    { ...request, afterMs: agedMs },
  ];
  let isBlocked = false;
  await plays.send(sequenceTrial("clean", [name, name, name]), async (play) => {
    await takeGeneratedSteps(play, steps);
    const { responses } = play.end;
    isBlocked = responses.length === steps.length && responses[0]?.reading !== "success";
  });
  const kill = { do: "fail", member: name, fault: { id: "kill", at, isAfter: false } } as const;
  // This is a guess, because a background job may take over the key before the retry does.
  if (isBlocked) await run.try(trialOf("fault", [kill, { ...kill, agedMs }]), { isGuess: true });
}
