/**
 * The axis RELATED: a return page and two events all report one payment, and a subscription has an old and a new event.
 * An inbox table deduplicates events by id, so only messages with different ids can do harm.
 */
import type { IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import type { BusinessWrite } from "../tally.ts";
import type { Database, Part, Query } from "./part.ts";
import type { Tables } from "./tables.ts";

export interface Related extends Part {
  /** Handles the routes under `/related`, and resolves to a status. Resolves to undefined for other paths. */
  receive?(database: Database, request: IncomingMessage): Promise<number | undefined>;
}

interface Event {
  readonly id: string;
  readonly type: string;
  readonly created: number;
  readonly object: { readonly name: string; readonly status: string };
}

type Count = (write: BusinessWrite) => void;

const AMOUNT = 1999;

export function relatedOf(tables: Tables): Related {
  const { axes, create, dialect, money } = tables;
  if (axes.RELATED === undefined) return {};
  const name = `{reference} ${dialect.types.key}`;
  return {
    effects: ["{purchases}", "{credits}", "{plans}"],
    schema: [
      `create table {inbox} ({code} ${dialect.types.key} primary key, ${tables.createdAt})`,
      create("{purchases}", `${name} unique, {status} text`),
      create("{credits}", `${name}, {amount} ${money.type}`),
      `create table {plans} (${name} primary key, {status} text, {step} integer)`,
    ],
    async receive(database, request) {
      const [, action, reference = ""] = /^\/related\/(\w+)\/?(.*)/.exec(request.url ?? "") ?? [];
      if (action === undefined) return undefined;
      const event = action === "events" ? ((await json(request)) as Event) : null;
      await database.transaction(async (query, count) => {
        if (action === "purchases") await tables.insert(query, "{purchases}", { reference, status: "open" });
        if (action === "return") await fulfil(tables, query, count, reference, "page");
        if (event === null) return;
        if ((await query(dialect.unlessPresent("insert into {inbox} ({code}) values (?)"), event.id)).changed === 0)
          return;
        if (event.type.endsWith(".paid")) await fulfil(tables, query, count, event.object.name, event.type);
        if (event.type.startsWith("plan.")) await store(tables, query, count, event);
      });
      return 200;
    },
  };
}

async function fulfil(tables: Tables, query: Query, count: Count, reference: string, source: string): Promise<void> {
  const { RELATED } = tables.axes;
  // Each defect affects one handler. The other handlers lock the purchase and check its status.
  const lock = RELATED === "page-race" && source === "page" ? "" : tables.dialect.forUpdate;
  const { rows } = await query(`select {status} as status from {purchases} where {reference} = ? ${lock}`, reference);
  if (rows[0]?.["status"] !== "open" && !(RELATED === "two-events" && source === "invoice.paid")) return;
  await query("update {purchases} set {status} = 'paid' where {reference} = ?", reference);
  await tables.insert(query, "{credits}", { reference, amount: tables.money.of(AMOUNT) });
  count({ operation: reference, part: "main" });
}

async function store({ axes, dialect }: Tables, query: Query, count: Count, { created, object }: Event): Promise<void> {
  const { name, status } = object;
  await query(dialect.unlessPresent("insert into {plans} ({reference}, {step}) values (?, 0)"), name);
  const { rows } = await query(`select {step} as step from {plans} where {reference} = ? ${dialect.forUpdate}`, name);
  const isStale = Number(rows[0]?.["step"]) > created;
  if (isStale && axes.RELATED !== "stale-overwrites") return;
  await query("update {plans} set {status} = ?, {step} = ? where {reference} = ?", status, created, name);
  count({ operation: name, part: isStale ? "stale" : "state" });
}
