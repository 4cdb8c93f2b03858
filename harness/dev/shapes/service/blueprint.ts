/** Assembles a service from one part per axis. It opens no connection, so the scoring code can use it too. */
import type { Axes } from "../axes.ts";
import type { Part } from "./part.ts";
import { billsOf } from "./parts/bills.ts";
import { CLUTTERS } from "./parts/clutters.ts";
import { FAILURES } from "./parts/failures.ts";
import { MECHANISMS } from "./parts/mechanisms.ts";
import { NOISES } from "./parts/noises.ts";
import { rareOf } from "./parts/rare.ts";
import { SECONDS } from "./parts/seconds.ts";
import { SHAPES } from "./parts/shapes.ts";
import { SIDES } from "./parts/sides.ts";
import { workerOf } from "./parts/workers.ts";
import { relatedOf } from "./related.ts";
import { tablesOf } from "./tables.ts";

export type Blueprint = ReturnType<typeof blueprintOf>;

export function blueprintOf(axes: Axes) {
  const tables = tablesOf(axes);
  const users = {
    schema: [
      `create table {users} ({id} integer primary key, {last_order_at} ${tables.dialect.types.time})`,
      "insert into {users} ({id}) values (1), (2)",
    ],
  };
  const shape = SHAPES[axes.SHAPE](tables);
  const side = SIDES[axes.SIDE](tables, shape);
  const mechanism = MECHANISMS[axes.MECHANISM](tables, shape);
  const failures = FAILURES[axes.FAILURES](tables, shape);
  const noise = NOISES[axes.NOISE](tables, shape);
  const second = SECONDS[axes.SECOND];
  const rare = rareOf(tables);
  const worker = workerOf(tables);
  const related = relatedOf(tables);
  const parts: readonly Part[] = [
    users,
    shape,
    side,
    mechanism,
    failures,
    noise,
    second,
    rare,
    worker,
    related,
    billsOf(tables),
  ];
  return {
    axes,
    tables,
    dialect: tables.dialect,
    shape,
    side,
    mechanism,
    failures,
    noise,
    rare,
    worker,
    related,
    second,
    clutter: CLUTTERS[axes.CLUTTER],
    parts,
  };
}
