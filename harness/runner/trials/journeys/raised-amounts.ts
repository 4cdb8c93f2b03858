/** A test spends 5 of 10,000, so no few repeats reach the limit. Clean plays find a larger amount that still fits. */
import { Failure } from "../../../core/fail.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import type { RaisedAmount } from "../../../model/run/trial-plan.ts";
import { conflicts, sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { handlerOf } from "../checkpoints/own-trials.ts";
import { bodyFieldsOf } from "./body-fields.ts";
import { type JourneyRoute, join } from "./journey-route.ts";
import { copyOf } from "./variants.ts";

/** Of the last amount that fits, fewer than so many requests reach the limit. */
const STEP = 8;
/** Sums of larger amounts overflow usual columns. */
const AMOUNT_MAX = 5_000_000;
const FIELDS_MAX = 4;

/** For each number of the body that the service accepts only up to some size. */
export async function* raisedAmountsOf(route: JourneyRoute): AsyncGenerator<RaisedAmount> {
  const handler = await handlerOf(route.run, route.run.name);
  const { points } = handler;
  const mayCheck = points.some((one) => one.at.kind === "read" && conflicts(one, handler));
  // No proxy hears the reads of SQLite.
  if (!mayCheck && points.some(({ at }) => at.kind === "commit")) return;
  const numbers = bodyFieldsOf(route.request.request).filter(
    ({ value }) => isNumeric(String(value)) && Number(value) !== 0 && String(value) !== route.request.key,
  );
  for (const { name: field, value } of numbers.slice(0, FIELDS_MAX)) {
    let times = 1;
    const mayGrow = (): boolean => Math.abs(Number(value)) * times * STEP <= AMOUNT_MAX;
    while (mayGrow() && (await doesSameWork(withRaised(route, { field, times: times * STEP })))) times *= STEP;
    if (times > 1 && mayGrow()) yield { field, times };
  }
}

export function withRaised(route: JourneyRoute, { field, times }: RaisedAmount): JourneyRoute {
  const { request } = route;
  const found = bodyFieldsOf(request.request).find(({ name }) => name === field);
  if (found === undefined) throw new Failure("usage", `${request.name} no longer sends ${field}: run all of it again`);
  const decimals = String(found.value).split(".")[1]?.length;
  const text = (Number(found.value) * times).toFixed(decimals);
  const raised = found.set(typeof found.value === "number" ? Number(text) : text);
  return { ...route, request: { ...request, ...copyOf(request, `(${field} ${text})`, raised) } };
}

/** A quantity that adds a row for each piece must not grow further. */
async function doesSameWork(route: JourneyRoute): Promise<boolean> {
  const { plays } = route.run;
  const play = await plays.send(sequenceTrial("clean", []), (one) => one.send([join(route, route.request)], 0));
  await plays.target.settle(plays.quietMs);
  const changes = (await play.look()).filter((one) => !plays.target.isEqual([one], []));
  return play.open.length === 0 && changes.length > 0 && changes.length <= route.request.changes.length;
}
