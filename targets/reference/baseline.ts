/**
 * The operations without the key layer. `idemproof bench` uses them as its baseline. They exist only with LAB=on.
 *
 * They are routes of the same process, so requests with and without keys share the event loop, the connection pool, and
 * compiled code. Anything that slows one kind also slows the other. These routes have no `config.idempotency`, so no
 * part of the key layer runs. The effect has a transaction here too: an order needs one anyway, so it is not a cost of
 * the keys.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { Pool } from "pg";
import { book } from "./charges/charge.ts";
import { type EffectInTransaction, inTransaction } from "./idempotency/complete.ts";
import type { Json } from "./idempotency/json-value.ts";
import { Problem } from "./idempotency/problem.ts";
import type { Processor } from "./idempotency/processor.ts";
import { type Order, orderOf } from "./orders/order.ts";
import { place } from "./orders/routes.ts";
import { callProcessor } from "./processor/call.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** This route needs a caller, but takes no keys. */
    isBaseline?: boolean;
  }
}

interface BaselineOptions {
  readonly pool: Pool;
  readonly workMs: (request: FastifyRequest) => number;
  /** Null turns charges off. */
  readonly processor: Processor | null;
}

export function registerBaseline(app: FastifyInstance, { pool, workMs, processor }: BaselineOptions): void {
  const route = (path: string, effectOf: (order: Order, caller: string) => Promise<EffectInTransaction>): void => {
    app.post(`/baseline${path}`, { config: { isBaseline: true } }, async (request, reply) => {
      const order = orderOf(request.body as Json);
      await sleep(workMs(request));
      const answer = await inTransaction(pool, await effectOf(order, request.caller));
      return reply.code(answer.status).headers(answer.headers).send(answer.body);
    });
  };

  for (const kind of ["order", "refund"] as const) {
    route(`/${kind}s`, async (order, caller) => (transaction) => place(transaction, kind, caller, order));
  }
  if (processor === null) return;
  route("/charges", async (order, caller) => {
    const call = await callProcessor(processor, randomUUID(), order);
    if (call.kind !== "decided") throw new Problem(503, "outcome-open", "The processor gave no decision");
    return (transaction) => book(transaction, { caller, fields: order }, call.outcome);
  });
}
