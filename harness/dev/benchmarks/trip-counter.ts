/** Counts the queries and socket writes of this thread, without changing their behaviour. */
import { Socket } from "node:net";
import { PostgresSession } from "../../service/stores/postgres/session.ts";

export interface Trips {
  /** Our own round trips to PostgreSQL. */
  readonly queries: number;
  /** All socket writes, including the writes for queries, proxies, mocks, and requests. */
  readonly writes: number;
}

export async function countTrips(work: () => Promise<unknown>): Promise<Trips> {
  using queries = countCalls(PostgresSession.prototype, "query");
  using single = countCalls(Socket.prototype, "_write");
  using gathered = countCalls(Socket.prototype, "_writev");
  await work();
  return { queries: queries.count, writes: single.count + gathered.count };
}

function countCalls(prototype: object, method: string): { count: number } & Disposable {
  const original = Reflect.get(prototype, method);
  const counter = { count: 0, [Symbol.dispose]: () => void Reflect.set(prototype, method, original) };
  Reflect.set(prototype, method, function (this: unknown, ...values: unknown[]) {
    counter.count += 1;
    return Reflect.apply(original, this, values);
  });
  return counter;
}
