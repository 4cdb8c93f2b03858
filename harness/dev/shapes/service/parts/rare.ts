/** The axis RARE: a business write that only some orders make, by design. */
import { randomInt } from "node:crypto";
import type { Order, Part, Query } from "../part.ts";
import type { Tables } from "../tables.ts";

export interface Rare extends Part {
  apply?(query: Query, order: Order): Promise<unknown>;
}

export function rareOf({ axes, create, insert, orderColumns, rowOf }: Tables): Rare {
  if (axes.RARE === undefined) return {};
  const oneIn = { tenth: 10, half: 2 }[axes.RARE];
  return {
    sometimes: ["{bonuses}"],
    schema: [create("{bonuses}", orderColumns)],
    apply: async (query, order) => randomInt(oneIn) === 0 && insert(query, "{bonuses}", rowOf(order, 500)),
  };
}
