// The service behind Restate: one durable step that inserts an order.
import http2 from "node:http2";
import * as restate from "@restatedev/restate-sdk";
import pg from "pg";

// The SDK expects Node.js 22.
Promise.withResolvers ??= () => {
  const parts = {};
  parts.promise = new Promise((resolve, reject) => Object.assign(parts, { resolve, reject }));
  return parts;
};

const database = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// The pool replaces a connection that a fault has closed.
database.on("error", () => {});
await database.query("create table if not exists orders (id uuid primary key, reference text, amount numeric)");

async function create(context, { amount, reference }) {
  if (!(amount > 0)) throw new restate.TerminalError("amount must be positive", { errorCode: 400 });
  // A step runs at least once. This id is the same each time, so a repeated insert does nothing.
  const stableId = context.rand.uuidv4();
  const id = await context.run("book", async () => {
    const id = process.env.NAIVE ? crypto.randomUUID() : stableId;
    await database.query("insert into orders values ($1, $2, $3) on conflict do nothing", [id, reference, amount]);
    return id;
  });
  return { id, amount, reference };
}

const orders = restate.service({ name: "orders", handlers: { create } });
http2.createServer(restate.createEndpointHandler({ services: [orders] })).listen(process.env.HANDLER_PORT, "127.0.0.1");
