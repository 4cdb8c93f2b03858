/**
 * The axis KEYLESS: the status of a bill prevents duplicates, instead of a key. A click pays one bill, a run pays all
 * open bills, and two buyers race for the units of a bill. Each has the effect of an order, as the other axes define
 * it.
 */
import type { IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import { keylessOf } from "../axes.ts";
import type { BusinessWrite } from "../tally.ts";
import type { Response } from "./handler.ts";
import type { Order, Query } from "./part.ts";
import type { Service } from "./service.ts";

interface Body {
  readonly reference?: string;
  readonly quantity?: number;
}

type Count = (write: BusinessWrite) => void;

const PRICE = 1999;

/** Handles the routes under `/bills`. Returns undefined for other paths. */
export async function receiveKeyless(service: Service, request: IncomingMessage): Promise<Response | undefined> {
  const [path, id = "", action] = /^\/bills(?:(?:\/([\da-f-]+))?\/(pay|run|take))?$/.exec(request.url ?? "") ?? [];
  if (path === undefined) return undefined;
  const { tables, noise, query } = service;
  const { reference = "", quantity = 1 } = ((await json(request).catch(() => null)) ?? {}) as Body;
  if (action === undefined) {
    const bill = { reference, status: "open", quantity, amount: tables.money.of(PRICE) };
    return [201, { id: await tables.insert(query, "{bills}", bill) }];
  }
  const order = orderOf(path, id, quantity);
  await noise.beforeRequest?.(query, order);
  const work = action === "run" ? run(service, order) : action === "pay" ? click(service, order) : race(service, order);
  const response = await work.catch((error: Error): Response => [500, { error: error.message }]);
  await noise.afterRequest?.(query, order, response[0]).catch((error: Error) => console.error(error.message));
  return response;
}

function orderOf(path: string, bill: string, quantity: number): Order {
  const noKey = { attempt: "", key: "", scopedKey: "", fingerprint: "", reference: "" };
  return { ...noKey, operation: bill, resource: bill, user: 1, path, amount: quantity * PRICE, currency: "usd" };
}

async function click(service: Service, order: Order): Promise<Response> {
  const { RESPONSE, KEYLESS } = service.axes;
  const refuses = RESPONSE === "id" || RESPONSE === "envelope" || KEYLESS === "click-refusal-moves-money";
  if (!(await pay(service, order)) && refuses) return [409, { error: "already paid" }];
  return RESPONSE === "empty" ? [204] : [200, { id: order.resource, status: "paid" }];
}

async function run(service: Service, order: Order): Promise<Response> {
  const condition = service.axes.KEYLESS === "run-no-check" ? "" : "where {status} = 'open'";
  const { rows } = await service.query(`select {id} as id from {bills} ${condition} order by {id}`);
  let paid = 0;
  for (const { id } of rows) paid += Number(await pay(service, orderOf(order.path, String(id), 1)));
  return [200, { paid }];
}

/** Resolves to false if the bill was paid before. */
async function pay(service: Service, order: Order): Promise<boolean> {
  const { defect } = keylessOf(service.axes);
  const bill = await billOf(service.query, order);
  const mark = async (query: Query, condition = "and {status} = 'open'"): Promise<boolean> =>
    (await query(`update {bills} set {status} = 'paid' where {id} = ? ${condition}`, order.resource)).changed > 0;
  const claim = async (query: Query): Promise<boolean> => {
    if (defect === "two-commits") return true;
    if (defect !== "no-check" && defect !== "check-then-act") return mark(query);
    await mark(query, "");
    return true;
  };
  const acknowledge = (): void => service.note({ kind: "acknowledged", operation: order.operation });
  if (defect === "check-then-act" && bill.status !== "open") return false;
  if (defect === "two-commits") {
    if (!(await mark(service.query))) return false;
    acknowledge();
  }
  const isPaid = await sell(service, { ...order, reference: bill.reference }, claim).catch((error: Error) => {
    if (defect !== "swallowed-error") throw error;
    return mark(service.query);
  });
  acknowledge();
  return isPaid;
}

async function race(service: Service, order: Order): Promise<Response> {
  const { defect, bothFit } = keylessOf(service.axes);
  const bill = await billOf(service.query, order);
  const wanted = order.amount / PRICE;
  // If only one buyer may win, both share one operation. The tally then counts two winners as a duplicate.
  const operation = bothFit ? `${order.resource} ${wanted}` : order.resource;
  const claim = async (query: Query, count: Count): Promise<boolean> => {
    const now = await billOf(query, order, service.dialect.forUpdate);
    if (defect !== "no-check" && (defect === "check-then-act" ? bill : now).quantity < wanted) return false;
    const { quantity } = defect === "lost-update" ? bill : now;
    if (quantity !== now.quantity) count({ operation, part: "stale" });
    await query("update {bills} set {quantity} = ? where {id} = ?", quantity - wanted, order.resource);
    return true;
  };
  if (!(await sell(service, { ...order, operation, reference: bill.reference }, claim)))
    return [409, { error: "not enough left" }];
  service.note({ kind: "acknowledged", operation });
  return [201, { quantity: wanted }];
}

async function billOf(query: Query, { resource }: Order, lock = "") {
  const columns = "{reference} as reference, {status} as status, {quantity} as quantity";
  const [row] = (await query(`select ${columns} from {bills} where {id} = ? ${lock}`, resource)).rows;
  if (row === undefined) throw new Error(`there is no bill ${resource}`);
  return { reference: String(row["reference"]), status: row["status"], quantity: Number(row["quantity"]) };
}

/** Commits the claim and the effect together. Resolves to false if the claim was refused. */
async function sell(service: Service, order: Order, claim: (query: Query, count: Count) => Promise<boolean>) {
  const { axes, shape, side, noise, failures, query: alone } = service;
  const { operation } = order;
  const sale = service.transaction(async (query, count) => {
    const isClaimed = await claim(query, count);
    if (!isClaimed && keylessOf(axes).defect !== "refusal-moves-money") return null;
    const id = await shape.apply(query, order, {});
    count({ operation, part: "main" });
    await side.apply?.(query, order, id);
    if (side.apply) count({ operation, part: "side" });
    await noise.inTransaction?.(query);
    return isClaimed ? id : null;
  });
  const id = await sale.catch(async (error: Error) => {
    await failures.record?.(alone, order);
    throw error;
  });
  if (id !== null) await noise.afterCommit?.(alone, id).catch((error: Error) => console.error(error.message));
  return id !== null;
}
