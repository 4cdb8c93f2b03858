/** Handles one order. This file implements all defects, except those of the key mechanisms and of the worker. */
import { setTimeout as sleep } from "node:timers/promises";
import type { BusinessWrite } from "../tally.ts";
import { Gone, type Id, KeyTaken, type Order, type Query, Refusal } from "./part.ts";
import type { KeyRecord } from "./parts/mechanisms.ts";
import type { Service } from "./service.ts";

export type Response = readonly [status: number, body?: object];

/** The delay between the response and the commit, for the defect `respond-before-commit`. */
const LATE_COMMIT_MS = 20;

/** Handles the errors of writes whose failure must not change the response. */
const logError = (error: Error): void => console.error(error.message);

/** Calls `respond` once or twice. Only the first call sends a response. */
export async function handle(service: Service, order: Order, respond: (response: Response) => void): Promise<void> {
  const { noise, failures, query } = service;
  const response = await decide(service, order, respond).catch(async (error): Promise<Response> => {
    logError(error);
    await failures.record?.(query, order).catch(logError);
    return [500, { error: "internal error" }];
  });
  await noise.afterRequest?.(query, order, response[0]).catch(logError);
  await service.clutter.afterRequest?.(service.outside, order, response[0]).catch(logError);
  respond(response);
}

async function decide(service: Service, order: Order, respond: (response: Response) => void): Promise<Response> {
  const { axes, mechanism, noise, query } = service;
  await noise.beforeRequest?.(query, order);
  if (axes.DEFECT === "side-before-claim") await commitSide(service, order, null);
  const record = await mechanism.find?.(query, order);
  if (record?.id !== undefined) return replay(service, order, record);
  try {
    if ((await service.clutter.admits?.(service.outside, order).catch(logError)) === false) throw new KeyTaken();
    await service.second.prepare?.(service, order);
    return await finish(service, order, await execute(service, order, respond));
  } catch (error) {
    if (error instanceof Refusal) return [error.status, { error: error.message }];
    if (error instanceof KeyTaken) return replay(service, order, await mechanism.find?.(query, order));
    if (!(error instanceof Gone)) throw error;
    // Look up the key again. The resource may be gone because a retry took over this key and completed the order.
    const later = axes.DEFECT === "check-then-act" ? undefined : await mechanism.find?.(query, order);
    if (later) return replay(service, order, later);
    service.note({ kind: "refused", operation: order.operation });
    return [410, { error: "not found, or used up" }];
  }
}

async function execute(service: Service, order: Order, respond: (response: Response) => void): Promise<Id> {
  const { axes, dialect, mechanism, shape, noise, worker, query: alone } = service;
  const { DEFECT } = axes;
  await mechanism.claim?.(alone, order);
  const enqueueAlone = () => service.transaction(async (query, count) => worker.enqueue?.(query, order, count));
  let hasEntered = false;
  try {
    if (DEFECT === "enqueue-before-commit") await enqueueAlone();
    const id = await service.transaction(async (query, count) => {
      await mechanism.enter?.(query, order);
      hasEntered = true;
      const id = await shape.apply(query, order, mechanism.columnsOf?.(order) ?? {});
      count({ operation: order.operation, part: "main", id: String(id) });
      if (DEFECT !== "side-after-commit" && DEFECT !== "side-before-claim")
        await writeSide(service, order, id, query, count);
      if (DEFECT !== "enqueue-before-commit" && DEFECT !== "enqueue-after-commit")
        await worker.enqueue?.(query, order, count);
      await noise.inTransaction?.(query);
      await service.rare.apply?.(query, order);
      if (DEFECT !== "key-after-commit") await mechanism.complete?.(query, order, id);
      if (DEFECT === "respond-before-commit") {
        respond(success(service, order, id));
        await sleep(LATE_COMMIT_MS);
      }
      return id;
    });
    if (DEFECT === "key-after-commit") await mechanism.complete?.(alone, order, id);
    if (DEFECT === "enqueue-after-commit") await enqueueAlone();
    if (DEFECT === "side-after-commit") await commitSide(service, order, id);
    if (DEFECT === "release-on-error")
      await alone(`update {users} set {last_order_at} = ${dialect.now} where {id} = ?`, order.user);
    await noise.afterCommit?.(alone, id).catch(logError);
    return id;
  } catch (error) {
    if (DEFECT === "release-on-error" && hasEntered && !(error instanceof KeyTaken)) {
      await alone("delete from {idempotency_keys} where {idempotency_key} = ?", order.scopedKey);
    } else await mechanism.release?.(alone, order).catch(logError);
    throw error;
  }
}

async function replay(service: Service, order: Order, record: KeyRecord | undefined): Promise<Response> {
  if (record && record.fingerprint !== order.fingerprint)
    return [422, { error: "this key was used for another request" }];
  if (record?.id === undefined) {
    if (service.axes.DEFECT.startsWith("claim-for")) service.note({ kind: "blocked", operation: order.operation });
    return [409, { error: "in progress" }];
  }
  if (service.axes.DEFECT === "side-on-replay") await commitSide(service, order, record.id);
  return finish(service, order, record.id);
}

async function finish(service: Service, order: Order, id: Id): Promise<Response> {
  const { DEFECT } = service.axes;
  const name = DEFECT === "second-on-replay" ? order.attempt : order.operation;
  const times = await service.second.finish?.(service, order, name).catch((error: Error) => {
    if (DEFECT !== "second-swallowed") throw error;
  });
  for (let time = 0; time < Number(times ?? 0); time += 1)
    service.note({ kind: "made", operation: order.operation, what: "second", id: `${name} ${time}` });
  return success(service, order, id);
}

function success({ axes, note }: Service, order: Order, id: Id): Response {
  note({ kind: "acknowledged", operation: order.operation, ...(axes.RESPONSE !== "empty" && { id: String(id) }) });
  const echo = { id, amount: order.amount, currency: order.currency, reference: order.reference };
  const meta = { timestamp: new Date().toISOString(), request_id: order.attempt };
  const body = { echo, id: { id }, empty: undefined, envelope: { data: echo, meta } }[axes.RESPONSE];
  return body ? [201, body] : [204];
}

function commitSide(service: Service, order: Order, parent: Id | null): Promise<void> {
  return service.transaction((query, count) => writeSide(service, order, parent, query, count));
}

async function writeSide(
  { side }: Service,
  order: Order,
  parent: Id | null,
  query: Query,
  count: (write: BusinessWrite) => void,
): Promise<void> {
  if (!side.apply) return;
  await side.apply(query, order, parent);
  count({ operation: order.operation, part: "side" });
}
