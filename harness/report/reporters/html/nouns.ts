/** Grammar for the resource that a request creates, such as `order`. */
import type { Excerpt } from "../../failures/excerpt.ts";

const PAID = /charge|payment|refund|transfer|payout|deposit/;

/** Chooses the natural verb for a resource: a payment is "made", and an order is "created". */
export function madeOf(thing: string): string {
  return PAID.test(thing) ? "made" : thing === "operation" ? "carried out" : "created";
}

/** Chooses the verb for a payment: an order is "charged", but a charge or a refund is "made". */
export function chargedOf(thing: string): string {
  return PAID.test(thing) ? "made" : "charged";
}

/** Returns the noun for one stored effect. Uses "effect" if the resource itself is not stored, as with a message. */
export function storedOf({ thing, otherTable, isMessage }: Excerpt): string {
  return otherTable !== undefined || isMessage || thing === "operation" ? "effect" : thing;
}

export function timesOf(count: number): string {
  return count === 2 ? "twice" : `${count} times`;
}

export function pluralOf(thing: string): string {
  if (/[^aeiou]y$/.test(thing)) return `${thing.slice(0, -1)}ies`;
  return /(s|x|ch|sh)$/.test(thing) ? `${thing}es` : `${thing}s`;
}
