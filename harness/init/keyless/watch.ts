/** Sends a request, and records the rows that the service writes and the number of its outgoing calls. */

import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { Client, Exchange } from "../../operations/detect/client.ts";
import { settled } from "../../operations/detect/promises/settled.ts";
import type { WrittenRow } from "../../service/stores/written-row.ts";
import type { Explored } from "../proposal/tried-operation.ts";

export interface Watched {
  readonly exchange: Exchange;
  /** Empty if the database has no change log. */
  readonly rows: readonly WrittenRow[];
  readonly calls: number;
}

/** Sends no key unless `plan` has one. The result excludes the writes of the operation's `setup`. */
export async function watched(explored: Explored, client: Client, plan: Partial<AttemptPlan> = {}): Promise<Watched> {
  const { database, tap } = explored;
  const operation = plan.operation ?? (await client.prepare()).operation;
  if (plan.operation === undefined) await settled(client);
  await database?.changes();
  let calls = 0;
  if (tap) tap.listener = () => () => void calls++;
  try {
    const exchange = await client.send({ key: null, ...plan, operation });
    await settled(client);
    return { exchange, rows: (await database?.changes()) ?? [], calls };
  } finally {
    if (tap) tap.listener = null;
  }
}

export function amountOf({ rows, calls }: Watched): number {
  return rows.length + calls;
}
