/** The axis FAILURES: where a service logs a failed attempt. Such a row does not count as a business effect. */
import type { Axes } from "../../axes.ts";
import type { Order, Part, Query } from "../part.ts";
import type { Tables } from "../tables.ts";
import type { Shape } from "./shapes.ts";

export interface Failures extends Part {
  record?(query: Query, order: Order): Promise<unknown>;
}

export const FAILURES: Record<Axes["FAILURES"], (tables: Tables, shape: Shape) => Failures> = {
  none: () => ({}),
  state: ({ insert, rowOf }, { table }) => ({
    record: (query, order) => insert(query, table, { status: "failed", ...rowOf(order, order.amount) }),
  }),
  table: ({ create, insert, orderColumns, rowOf }) => ({
    schema: [create("{failed_attempts}", `{error} text, ${orderColumns}`)],
    record: (query, order) => insert(query, "{failed_attempts}", { error: "database", ...rowOf(order, order.amount) }),
  }),
};
