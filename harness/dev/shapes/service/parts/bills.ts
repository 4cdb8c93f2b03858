/**
 * Defines the `{bills}` table for the axis KEYLESS (actions without an idempotency key). The routes are in
 * `../keyless.ts`.
 */
import type { Part } from "../part.ts";
import type { Tables } from "../tables.ts";

export function billsOf({ axes, create, money }: Tables): Part {
  if (axes.KEYLESS === undefined) return {};
  const columns = `{reference} text, {status} text, {quantity} integer, {amount} ${money.type}`;
  return { effects: ["{bills}"], schema: [create("{bills}", columns)] };
}
