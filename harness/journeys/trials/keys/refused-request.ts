/**
 * Sends a request that the service refuses, its retry, and then the valid request, all with one key. The service may
 * store the refusal, or free the key. It must not report a success without the work, or stay "in progress".
 */

import { FORMS } from "../../../model/run/route-identity.ts";
import { hasStayedOpen } from "../../../model/run/stayed-open.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { AGES_MS } from "../../play/ending/ending.ts";
import { noteRemark } from "../experiments/life/key-life.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { invalidRequests } from "./key-experiments.ts";
import { type Done, type KeyedRoute, playWithKey, type Screened } from "./key-play.ts";

export async function screenRefusal(route: KeyedRoute): Promise<readonly Screened[]> {
  for (const request of invalidRequests(route)) {
    const seen = await playWithKey(route, async (play) => {
      const first = await play.sendAndLook({ request });
      if (first.reading !== "refusal" || first.hasRun) return undefined;
      const isStored = play.hasStored;
      return { first, isStored, retry: await play.sendAndLook({ request }), corrected: await play.sendAndLook({}) };
    });
    if (seen === undefined) continue;
    const { first, isStored, retry, corrected } = seen;
    if (route.contract === undefined && corrected.reading !== "success")
      noteRemark(route, `a ${first.status} uses up its key, so a corrected request needs a new key`);
    const refused = () => memberOf(route, request);
    // Time cannot be simulated for a claim in the memory of a process.
    const mayBeStuck = isStored && !corrected.hasRun && hasStayedOpen(first, retry, route.run.facts.repeat?.status);
    return [
      { isSuspect: isEmptySuccess(retry), plan: () => afterRefusal(refused(), refused()) },
      {
        isSuspect: isEmptySuccess(corrected) && !isEmptySuccess(retry),
        plan: () => afterRefusal(refused(), route.name),
      },
      { isSuspect: mayBeStuck, plan: () => lateRetry(refused()) },
    ];
  }
  return [];
}

function isEmptySuccess({ reading, hasRun }: Done): boolean {
  return reading === "success" && !hasRun;
}

function memberOf(route: KeyedRoute, request: HttpRequest): string {
  return join(route, copyOf(route.request, FORMS.refused, request));
}

function afterRefusal(refused: string, next: string): TrialPlan {
  return sequenceTrial("variation", [refused, next], { expects: [[refused], [refused, next]] });
}

function lateRetry(refused: string): TrialPlan {
  const steps = [...inTurn([refused]), { do: "deliver", members: [refused], agedMs: AGES_MS.claim } as const];
  const phrases = [refused, `its retry ${AGES_MS.claim / 1000} s later`];
  return trialOf("variation", steps, { phrases, expects: [[refused], [refused, refused]] });
}
