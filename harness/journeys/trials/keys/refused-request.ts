/**
 * Sends a request that the service refuses, its retry, and then the valid request, all with one key. The service may
 * store the refusal, or free the key. It must not report a success without the work, or stay "in progress".
 * The refused request also comes after a success, whose key it must neither free nor overwrite.
 */

import { FORMS } from "../../../model/run/route-identity.ts";
import { hasStayedOpen } from "../../../model/run/stayed-open.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";
import { until } from "../../../service/until.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { ANY_TABLE } from "../../play/background/polls.ts";
import { AGES_MS } from "../../play/ending/ending.ts";
import { noteRemark } from "../experiments/life/key-life.ts";
import { copyOf } from "../experiments/requests/variants.ts";
import { join } from "../journey-route.ts";
import { invalidRequests } from "./key-experiments.ts";
import { type Done, type KeyedRoute, playWithKey, type Screened } from "./key-play.ts";
import { isUnprotected } from "./odd-keys.ts";

/** The end of a request may write its record once or twice. */
const RENEWALS = { least: 3, withinMs: 1_500 };

export async function screenRefusal(route: KeyedRoute): Promise<readonly Screened[]> {
  for (const request of invalidRequests(route)) {
    const seen = await playWithKey(route, async (play) => {
      const first = await play.sendAndLook({ request });
      if (first.reading !== "refusal" || first.hasRun) return undefined;
      // Time cannot be simulated for a claim in the memory of a process.
      const isStored = play.hasStored;
      const [retry, corrected] = [await play.sendAndLook({ request }), await play.sendAndLook({})];
      const isOpen = isStored && !corrected.hasRun && hasStayedOpen(first, retry, route.run.facts.repeat?.status);
      return { first, retry, corrected, isOpen, isRenewed: isOpen && (await renewsClaim(route)) };
    });
    if (seen === undefined) continue;
    const { first, retry, corrected, isOpen, isRenewed } = seen;
    if (route.contract === undefined && corrected.reading !== "success")
      noteRemark(route, `a ${first.status} uses up its key, so a corrected request needs a new key`);
    const refused = () => memberOf(route, request);
    return [
      // Simulated time would end a lease that the service renews for ever.
      { isSuspect: isEmptySuccess(retry) || isRenewed, plan: () => afterRefusal(refused(), refused()) },
      {
        isSuspect: isEmptySuccess(corrected) && !isEmptySuccess(retry),
        plan: () => afterRefusal(refused(), route.name),
      },
      { isSuspect: isOpen && !isRenewed, plan: () => lateRetry(refused()) },
      { isSuspect: await harmsUsedKey(route, request), plan: () => retryAfter(route, refused()) },
    ];
  }
  return [];
}

function harmsUsedKey(route: KeyedRoute, request: HttpRequest): Promise<boolean> {
  return playWithKey(route, async (play) => {
    const [first, refused] = [await play.sendAndLook({}), await play.sendAndLook({ request })];
    return first.hasRun && refused.reading !== "success" && isUnprotected(route, first, await play.sendAndLook({}));
  });
}

/** Whether the service goes on writing the record of the key after its response, as a forgotten heartbeat does. */
async function renewsClaim({ target, run }: KeyedRoute): Promise<boolean> {
  const { gate, scheduled, noise } = target;
  const [{ length }, records] = [gate.observed, run.records.map(baseNameOf)];
  const isRenewal = ({ at, isEmpty, tables }: ObservedStep): boolean =>
    at.kind === "write" && !isEmpty && tables.some((table) => table === ANY_TABLE || records.includes(table));
  const isRenewed = (): boolean => gate.observed.slice(length).filter(isRenewal).length >= RENEWALS.least;
  // Without a renewal in real time, fire the timers of a slower heartbeat.
  if (!(await until(isRenewed, RENEWALS.withinMs))) await scheduled.finish(0);
  // Each later play would otherwise wait for such a timer to end.
  if (isRenewed()) for (const { site, ms } of (await scheduled.pending()) ?? []) noise.usualTimers.add(site, ms);
  return isRenewed();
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

function retryAfter(route: KeyedRoute, refused: string): TrialPlan {
  const { name, request } = route;
  const retry = join(route, copyOf(request, FORMS.afterRefusal, request.request));
  return sequenceTrial("repeat", [name, refused, retry], { expects: [[name], [name, refused]] });
}

function lateRetry(refused: string): TrialPlan {
  const steps = [...inTurn([refused]), { do: "deliver", members: [refused], agedMs: AGES_MS.claim } as const];
  const phrases = [refused, `its retry ${AGES_MS.claim / 1000} s later`];
  return trialOf("variation", steps, { phrases, expects: [[refused], [refused, refused]] });
}
