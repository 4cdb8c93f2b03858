/**
 * The axis WORKER: a worker polls a table as its queue. The job of each order writes a parcel and then an invoice. This
 * file implements the worker's defects. `../handler.ts` implements the defects in enqueueing.
 */
import { randomUUID } from "node:crypto";
import type { BusinessWrite } from "../../tally.ts";
import type { Database, Id, Order, Part, Query, Row } from "../part.ts";
import { POLL_MS, type Tables } from "../tables.ts";

export interface Worker extends Part {
  enqueue?(query: Query, order: Order, count: (write: BusinessWrite) => void): Promise<void>;
  /** The polling job. It runs in each replica, or in a separate worker process. */
  readonly poller?: Part["job"];
}

interface Task {
  readonly id: Id;
  readonly operation: string;
  /** The row that each step of the task inserts into its table. */
  readonly row: Row;
}

const STEPS = [
  { table: "{parcels}", part: "parcel" },
  { table: "{invoices}", part: "invoice" },
] as const;

export function workerOf(tables: Tables): Worker {
  const { axes, create, insert, orderColumns, rowOf, dialect } = tables;
  if (axes.WORKER === "none") return {};
  const lease = `{holder} ${dialect.types.uuid}, {locked_until} ${dialect.types.time}`;
  return {
    effects: ["{tasks}", ...STEPS.map(({ table }) => table)],
    logs: ["{status}", "{step}", "{holder}", "{locked_until}"].map((column) => `{tasks}.${column}`),
    schema: [
      create("{tasks}", `{code} text, {status} text, {step} integer default 0, ${lease}, ${orderColumns}`),
      ...STEPS.map(({ table }) => create(table, orderColumns)),
    ],
    async enqueue(query, order, count) {
      await insert(query, "{tasks}", { code: order.operation, status: "queued", ...rowOf(order, order.amount) });
      count({ operation: order.operation, part: "enqueued" });
    },
    poller: { everyMs: POLL_MS, run: (database) => poll(tables, database) },
  };
}

async function poll(tables: Tables, database: Database): Promise<void> {
  const { rows } = await database.query(
    `select {id} as id, {code} as code, {user_id} as user_id, {reference} as reference, {amount} as amount
     from {tasks} where ${isAvailable(tables)}`,
  );
  for (const { id, code, ...row } of rows as Row[]) {
    const task = { id: id as Id, operation: String(code), row };
    const holder = randomUUID();
    const first = await claim(tables, database, task, holder);
    if (first !== undefined) await runSteps(tables, database, task, holder, first);
  }
}

function isAvailable({ dialect }: Tables): string {
  return `({status} = 'queued' or ({status} = 'running' and {locked_until} < ${dialect.now}))`;
}

/** Claims a task. Returns the index of its first unfinished step, or undefined if another poller holds the task. */
function claim(tables: Tables, database: Database, task: Task, holder: string): Promise<number | undefined> {
  const { DEFECT } = tables.axes;
  const status = DEFECT === "done-before-work" ? "done" : "running";
  const take = `update {tasks} set {status} = '${status}', {holder} = ?, {locked_until} = ${tables.dialect.leaseEnd}
    where {id} = ? ${DEFECT === "pollers-share-row" ? "" : `and ${isAvailable(tables)}`}`;
  return database.transaction(async (query, count) => {
    if ((await query(take, holder, task.id)).changed === 0) return undefined;
    if (status === "done") count({ operation: task.operation, part: "done" });
    if (DEFECT === "retry-repeats-steps") return 0;
    return Number((await query("select {step} as step from {tasks} where {id} = ?", task.id)).rows[0]?.["step"]);
  });
}

async function runSteps(tables: Tables, database: Database, task: Task, holder: string, first: number): Promise<void> {
  const { DEFECT } = tables.axes;
  // `pollers-share-row` also omits the holder check, because such a service assumes a single poller.
  const fence = DEFECT === "lease-without-fencing" || DEFECT === "pollers-share-row" ? [] : [holder];
  for (const [index, { table, part }] of [...STEPS.entries()].slice(first)) {
    const isLast = index === STEPS.length - 1;
    const advance = `update {tasks} set {step} = ?, {locked_until} = ${tables.dialect.leaseEnd}
      ${isLast ? ", {status} = 'done'" : ""} where {id} = ? ${fence.length > 0 ? "and {holder} = ?" : ""}`;
    const isHolder = await database.transaction(async (query, count) => {
      if ((await query(advance, index + 1, task.id, ...fence)).changed === 0) return false;
      await tables.insert(query, table, task.row);
      count({ operation: task.operation, part });
      if (isLast) count({ operation: task.operation, part: "done" });
      return true;
    });
    if (!isHolder) return;
  }
}
