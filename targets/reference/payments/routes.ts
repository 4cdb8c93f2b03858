/**
 * `POST /payments` authorizes an amount. `POST /payments/:id/capture` writes it to the ledger, which a payment allows
 * only once.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { PoolClient } from "pg";
import type { Operation } from "../idempotency/operation.ts";
import { PROBLEM_TYPE, Problem, problemBody } from "../idempotency/problem.ts";
import type { StoredAnswer } from "../idempotency/record.ts";
import { type Order, orderOf } from "../orders/order.ts";
import { type OrderOptions, place } from "../orders/routes.ts";

const AUTHORIZE = `
  insert into payments (caller, reference, amount, currency, item)
  values ($1, $2, $3, $4, $5)
  returning id`;

/** The condition and the change are one statement, so two keys cannot both capture a payment. */
const CAPTURE = `
  update payments set is_captured = true
  where id = $1 and caller = $2 and not is_captured
  returning reference, amount, currency, item`;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export function registerPayments(app: FastifyInstance, { workMs }: Pick<OrderOptions, "workMs">): void {
  app.post("/payments", { config: { idempotency: { fields: orderOf } } }, async (request) => {
    const { fields, complete } = claimOf(request);
    return complete((transaction) => authorize(transaction, request.caller, fields as Order));
  });

  // A capture has no body. The id of its payment is part of the key's scope.
  const withoutBody = { config: { idempotency: { fields: () => ({}) } } };
  app.post<{ Params: { id: string } }>("/payments/:id/capture", withoutBody, async (request) => {
    await sleep(workMs(request));
    return claimOf(request).complete((transaction) => capture(transaction, request.caller, request.params.id));
  });
}

function claimOf({ operation }: FastifyRequest): Operation {
  if (operation === null) throw new Error("The key layer did not claim this request");
  return operation;
}

async function authorize(transaction: PoolClient, caller: string, order: Order): Promise<StoredAnswer> {
  const { reference, amount, currency, item } = order;
  const { rows } = await transaction.query<{ id: string }>(AUTHORIZE, [caller, reference, amount, currency, item]);
  const body = JSON.stringify({ id: rows[0]?.id, ...order });
  return { status: 201, headers: { "content-type": "application/json; charset=utf-8" }, body };
}

async function capture(transaction: PoolClient, caller: string, id: string): Promise<StoredAnswer> {
  const [payment] = UUID.test(id) ? (await transaction.query<Order>(CAPTURE, [id, caller])).rows : [];
  if (payment !== undefined) return place(transaction, "capture", caller, payment);
  const problem = new Problem(400, "not-capturable", "The payment does not exist, or is already captured");
  return { status: problem.statusCode, headers: { "content-type": PROBLEM_TYPE }, body: problemBody(problem) };
}
