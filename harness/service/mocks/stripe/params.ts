/** Reads the parameters of a call. A form has only text, so this gives each value its type. */
import qs from "qs";
import { parseJson } from "../../../core/json.ts";
import { invalid, missing, refused } from "./errors.ts";

export type Params = Readonly<Record<string, unknown>>;

const BOOLEANS = [
  ...["confirm", "capture", "final_capture", "error_on_requires_action", "reverse_transfer", "enabled"],
  ...["cancel_at_period_end", "allow_promotion_codes"],
];
const INTEGERS = [
  ...["amount", "amount_to_capture", "application_fee_amount", "balance", "limit"],
  ...["quantity", "unit_amount", "interval_count", "trial_period_days", "expires_at"],
];
const LISTS = /^(expand|preferred_locales|\w*payment_method_types)$/;
/** Parameters whose members are converted too. The members of `metadata` stay text. */
const NESTED = ["automatic_payment_methods", "transfer_data"];
/**
 * The nesting limit for parameters. It leaves a margin above `line_items[0][price_data][product_data][metadata][name]`.
 */
const DEPTH_MAX = 8;

export function paramsIn(query: string, body: string): Params {
  // Do not parse arrays, because `metadata[7]` would lose its name.
  const parsed = (text: string) => qs.parse(text, { parseArrays: false, depth: DEPTH_MAX });
  return { ...(query !== "" && parsed(query.slice(1))), ...Object(parseJson(body) ?? parsed(body)) };
}

/** Throws for a value of the wrong type. Empty text unsets a field, and becomes null. */
export function typed(params: Params): Params {
  return Object.fromEntries(Object.entries(params).map(([name, value]) => [name, typedValue(name, value)]));
}

/**
 * Parses a boolean in any letter case, because Python's `requests` and older Stripe Python SDKs send `True` and
 * `False`.
 */
export function booleanOf(value: unknown): boolean | undefined {
  const text = String(value).toLowerCase();
  return text === "true" ? true : text === "false" ? false : undefined;
}

export function listOf(value: unknown): readonly string[] {
  return typeof value === "string" ? [value] : Object.values(Object(value)).flat().map(String);
}

/** The value at a path such as `card.brand`. */
export function valueAt(value: unknown, path: string): unknown {
  return path.split(".").reduce((inner, name) => Object(inner)[name], value);
}

export function moneyIn(params: Params): { readonly amount: number; readonly currency: string } {
  const { amount, currency } = params;
  if (typeof amount !== "number") throw missing("amount");
  if (typeof currency !== "string") throw missing("currency");
  return { amount: partOf(Number.MAX_SAFE_INTEGER, amount), currency: currency.toLowerCase() };
}

/** Checks that the requested amount is between 1 and `whole`, and returns it. The default is `whole`. */
export function partOf(whole: number, asked: unknown): number {
  const amount = Number(asked ?? whole);
  if (amount < 1) throw invalid("amount", `Invalid positive integer: ${amount}`, "parameter_invalid_integer");
  if (amount > whole) throw refused(`The amount ${amount} is greater than the available ${whole}.`, "amount_too_large");
  return amount;
}

function typedValue(name: string, value: unknown): unknown {
  if (value === "" || value === null) return null;
  if (LISTS.test(name)) return listOf(value);
  if (NESTED.includes(name)) return typed(Object(value));
  if (INTEGERS.includes(name)) {
    if (/^-?\d+$/.test(String(value))) return Number(value);
    throw invalid(name, `Invalid integer: ${value}`, "parameter_invalid_integer");
  }
  if (!BOOLEANS.includes(name)) return value;
  if (booleanOf(value) === undefined) throw invalid(name, `Invalid boolean: ${value}`);
  return booleanOf(value);
}
