/** Lists and raises the amounts in a request's body, so that the search for limits can try larger ones. */

import { Failure } from "../../../../core/fail.ts";
import { grouped } from "../../../../core/grouped.ts";
import { isId } from "../../../../http/actions/origins.ts";
import { bodyFieldsOf } from "../../../../http/actions/request/body-fields.ts";
import { isNumeric, type StateChange } from "../../../../model/run/state-changes.ts";
import type { RaisedAmount } from "../../../../model/run/trial-plan.ts";
import { isShortSecret } from "../../../../model/target/short-secrets.ts";
import type { Play } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { copyOf } from "../requests/variants.ts";

/**
 * The largest factor by which a request's amount is raised at first. The service may insert one row for each unit, such
 * as each ticket. Larger factors are used only after an experiment has shown that it does not.
 */
export const FEW_TIMES = 8;
/** The largest amount to send. Sums of larger amounts could overflow common column types. */
export const AMOUNT_MAX = 5_000_000;

/** Lists the amounts in the body that the search for limits may raise. In a list, it uses only the first item. */
export function amountParametersOf({ request, key, changes }: Pick<JourneyRequest, "request" | "key" | "changes">) {
  const mustStay = (name: string, text: string): boolean => text === key || isShortSecret(name, text) || isId(name);
  const numbers = bodyFieldsOf(request).filter(
    ({ name, value }) => isNumeric(String(value)) && Number(value) !== 0 && !mustStay(name, String(value)),
  );
  return [...grouped(numbers, ({ name }) => name.replace(/\b\d+\b/g, "")).values()].map(([{ name, value }]) => ({
    id: name,
    reach: Math.floor(AMOUNT_MAX / Math.abs(Number(value))) - 1,
    // Whether the search for the largest accepted amount may stop. If two requests of 50 succeed, the balance covers
    // 100. So a refusal of one request of 100 or less has another cause, such as a maximum per request.
    isNarrow: (accepted: number, refused: number) => refused + 1 <= 2 * (accepted + 1),
    isRisky: mayInsertEachUnit(changes, Number(value)),
  }));
}

export function mayInsertEachUnit(changes: readonly StateChange[], amount: number): boolean {
  return changes.length >= Math.abs(amount);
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
 * Whether a request with a raised amount wrote about as many rows as the recorded request.
 * If it wrote many more, it probably inserts one row for each unit, and its amount must not be raised.
 */
export async function hasUsualSize(play: Play, recorded: JourneyRequest, requests = 1): Promise<boolean> {
  const { target, learnt } = play.setting;
  await target.waits.settle(learnt.quietMs);
  const { length } = (await play.look()).filter((one) => !target.noise.isEqual([one], []));
  return length > 0 && length < requests * recorded.changes.length + FEW_TIMES - 1;
}
