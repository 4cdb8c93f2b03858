/** Prices, and the items of a Checkout Session or a subscription that use them. */
import { missing } from "./errors.ts";
import type { Fields, StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { type Params, typed } from "./params.ts";

export interface Item {
  readonly price: StripeObject;
  readonly quantity: number;
}

const MONTHLY = { interval: "month", interval_count: 1, usage_type: "licensed", meter: null, trial_period_days: null };
export const DAY_SECONDS = 86_400;
const DAYS: Readonly<Record<string, number>> = { day: 1, week: 7, month: 30, year: 365 };

/**
 * Parses the parameter named by `list`: `line_items` or `items`. A price from seed data becomes recurring or one-time,
 * as its first use requires.
 */
export function itemsIn(objects: StripeObjects, params: Params, list: string, isRecurring: boolean): readonly Item[] {
  const given = Object.values(Object(params[list])).map((one) => typed(Object(one)));
  if (given.length === 0) throw missing(list);
  return given.map((one) => itemOf(objects, one, isRecurring));
}

export function itemOf(objects: StripeObjects, params: Params, isRecurring: boolean): Item {
  const { price: id, price_data: data, quantity } = params;
  const state = isRecurring ? { type: "recurring", recurring: MONTHLY } : {};
  if (!id && !data) throw missing("price");
  const price = id ? objects.expect("price", String(id), state) : priceFrom(objects, typed(Object(data)));
  return { price, quantity: Number(quantity ?? 1) };
}

export function totalOf(items: readonly Item[]): { readonly amount: number; readonly currency: unknown } {
  const amount = items.reduce((sum, { price, quantity }) => sum + Number(price["unit_amount"]) * quantity, 0);
  return { amount, currency: items[0]?.price["currency"] };
}

export function periodSecondsOf({ recurring }: StripeObject): number {
  const { interval = "month", interval_count: count = 1 } = Object(recurring);
  return (DAYS[interval] ?? 0) * Number(count) * DAY_SECONDS;
}

/** Builds a Stripe list that is embedded in another object, such as an invoice's lines. */
export function inlineList(data: readonly Fields[], url: string): Fields {
  return { object: "list", data, has_more: false, total_count: data.length, url };
}

function priceFrom(objects: StripeObjects, data: Params): StripeObject {
  const { currency, unit_amount_decimal: decimal, unit_amount: amount = decimal, recurring } = data;
  if (typeof currency !== "string") throw missing("price_data[currency]");
  if (amount === undefined) throw missing("price_data[unit_amount]");
  return objects.create("price", {
    ...{ currency: currency.toLowerCase(), unit_amount: Number(amount), unit_amount_decimal: String(amount) },
    product: data["product"] ?? objects.create("product", Object(data["product_data"])).id,
    ...(recurring !== undefined && { type: "recurring", recurring: { ...MONTHLY, ...typed(Object(recurring)) } }),
  });
}
