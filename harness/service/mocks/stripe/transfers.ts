/** Transfers to connected accounts, and their reversals. */
import { booked } from "./balance.ts";
import { missing, refused } from "./errors.ts";
import { fieldsFrom, type Made, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { moneyIn, type Params, partOf } from "./params.ts";

export function createTransfer(objects: StripeObjects, params: Params): Made {
  return { object: objects.announce("transfer.created", newTransfer(objects, params)) };
}

/** Creates a transfer without announcing an event. */
export function newTransfer(objects: StripeObjects, params: Params): StripeObject {
  const { destination, source_transaction: source } = params;
  if (typeof destination !== "string") throw missing("destination");
  const left = typeof source === "string" ? leftToTransfer(objects, source) : undefined;
  if (left === 0) throw refused(`The transfers from ${source} already have its whole amount.`, "amount_too_large");
  const money = moneyIn({ amount: left, ...params });
  if (left !== undefined) partOf(left, money.amount);
  const transfer = objects.create("transfer", { ...fieldsFrom("transfer", params), ...money });
  return booked(objects, transfer, -money.amount);
}

export function reverseTransfer(objects: StripeObjects, params: Params, id: string): Made {
  const transfer = objects.get("transfer", id);
  const before = Number(transfer["amount_reversed"]);
  const left = Number(transfer["amount"]) - before;
  if (left === 0) throw refused(`Transfer ${id} is already fully reversed.`);
  const amount = partOf(left, params["amount"]);
  const fields = { ...fieldsFrom("transfer_reversal", params), amount, currency: transfer["currency"], transfer: id };
  const object = booked(objects, objects.create("transfer_reversal", fields), amount);
  const data = [object, ...Object(transfer["reversals"]).data];
  const reversals = { object: "list", data: data.slice(0, 10), has_more: data.length > 10 };
  objects.change(transfer, { amount_reversed: before + amount, reversed: amount === left, reversals });
  objects.announce("transfer.reversed", transfer);
  return amount === left ? { object, undoes: id } : { object };
}

/** The amount that can still be transferred from a charge. Its transfers must not exceed its amount. */
function leftToTransfer(objects: StripeObjects, charge: string): number {
  let left = Number(objects.get("charge", charge)["amount"]);
  for (const one of objects.listed("transfer", [["source_transaction", charge]]))
    if (one["source_transaction"] === charge) left -= Number(one["amount"]) - Number(one["amount_reversed"]);
  return left;
}
