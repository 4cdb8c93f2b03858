/**
 * Searches for a larger amount that the service still accepts.
 * If a test spends 5 of a balance of 10,000, a few repeats would never reach the limit.
 */

import { bodyFieldsOf } from "../../../../actions/request/body-fields.ts";
import { Failure } from "../../../../core/fail.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { RaisedAmount } from "../../../../model/run/trial-plan.ts";
import { isShortSecret } from "../../../../model/target/short-secrets.ts";
import type { Play } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { copyOf } from "../requests/variants.ts";

/**
 * The factor by which an amount grows in each step.
 * Fewer than this many requests with the largest accepted amount reach the limit.
 */
const STEP = 8;
/** The largest amount to try. Sums of larger amounts could overflow common column types. */
const AMOUNT_MAX = 5_000_000;
const FIELDS_MAX = 4;

/** For each number in the request body, yields the largest tried multiplier that the service accepts. */
export async function* raisedAmountsOf(
  { request, key }: JourneyRequest,
  fits: (raised: RaisedAmount) => Promise<boolean>,
): AsyncGenerator<RaisedAmount> {
  const mustStay = (name: string, text: string): boolean => text === key || isShortSecret(name, text);
  const numbers = bodyFieldsOf(request).filter(
    ({ name, value }) => isNumeric(String(value)) && Number(value) !== 0 && !mustStay(name, String(value)),
  );
  for (const { name: field, value } of numbers.slice(0, FIELDS_MAX)) {
    let times = 1;
    const mayGrow = (): boolean => Math.abs(Number(value)) * times * STEP <= AMOUNT_MAX;
    while (mayGrow() && (await fits({ field, times: times * STEP }))) times *= STEP;
    if (times > 1) yield { field, times };
  }
}

export function withRaised(request: JourneyRequest, raised: RaisedAmount | undefined): JourneyRequest {
  if (raised === undefined) return request;
  const { field, times } = raised;
  const amount = bodyFieldsOf(request.request).find(({ name }) => name === field);
  if (amount === undefined) throw new Failure("usage", `${request.name} no longer sends ${field}: run all of it again`);
  const decimals = String(amount.value).split(".")[1]?.length;
  const text = (Number(amount.value) * times).toFixed(decimals);
  const larger = amount.set(typeof amount.value === "number" ? Number(text) : text);
  return { ...request, ...copyOf(request, `(${field} ${text})`, larger) };
}

/**
 * Whether the request wrote about as many rows as in the recording.
 * A quantity that inserts one row for each unit must not be raised.
 */
export async function hasUsualSize(play: Play, recorded: JourneyRequest): Promise<boolean> {
  const { target, quietMs } = play.setting;
  await target.settle(quietMs);
  const { length } = (await play.look()).filter((one) => !target.isEqual([one], []));
  return length > 0 && length < recorded.changes.length + STEP - 1;
}
