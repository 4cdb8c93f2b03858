/**
 * A test service for a shop, whose requests need a filled cart. Each route checks that its cart, order, or payment
 * exists before it looks at the idempotency key.
 *
 * With `BROKEN`, `POST /orders` does not separate the keys of different users. The other routes then replay the stored
 * response for a reused key, even if the request names a different cart, order, or payment.
 */
import { type Call, type Query, refusal, serve, transaction } from "./studio-kit.ts";

const isBroken = process.env["BROKEN"] !== undefined;

await transaction((query) =>
  query(`select pg_advisory_xact_lock(1);
    create table if not exists users (id serial primary key, email text unique, token uuid default gen_random_uuid());
    create table if not exists carts (id serial primary key, user_id int references users, cents int, state text default 'open');
    create table if not exists orders (id uuid primary key default gen_random_uuid(), user_id int references users, cents int);
    create table if not exists payments (id serial primary key, user_id int references users, order_id uuid references orders, cents int);
    create table if not exists refunds (id serial primary key, payment_id int references payments, cents int);
    create table if not exists idempotency_keys (scope int, key text, sent text, result json, primary key (scope, key))`),
);

function route(handle: (query: Query, user: unknown, call: Call) => Promise<unknown>) {
  return (call: Call) =>
    transaction(async (query) => {
      const token = call.response.req.headers.authorization?.replace("Bearer ", "");
      const [user] = (await query("select id from users where token::text = $1 for update", token)) ?? [];
      if (user === undefined) throw refusal(401);
      return handle(query, user, call);
    });
}

async function idOf(row: ReturnType<Query>, status = 404) {
  const [id] = (await row) ?? [];
  if (id === undefined) throw refusal(status);
  return id;
}

async function once(query: Query, [scope, key, sent]: readonly unknown[], work: () => ReturnType<Query>) {
  const known = await query("select sent, result from idempotency_keys where scope = $1 and key = $2", scope, key);
  if (known && known[0] !== sent) throw refusal(422);
  if (known) return known[1];
  const result = { id: await idOf(work(), 409) };
  await query("insert into idempotency_keys values ($1, $2, $3, $4)", scope, key, sent, result);
  return result;
}

serve(
  {
    "POST /signup": ({ body }) =>
      transaction(async (query) => ({
        token: await idOf(
          query("insert into users (email) values ($1) on conflict do nothing returning token", body["email"]),
          409,
        ),
      })),
    "PUT /cart": route(async (query, user, { body }) => {
      const open = await query(
        "update carts set cents = $2 where user_id = $1 and state = 'open' returning id",
        user,
        body["cents"],
      );
      return {
        cart:
          open?.[0] ??
          (await idOf(query("insert into carts (user_id, cents) values ($1, $2) returning id", user, body["cents"]))),
      };
    }),
    "POST /orders": route(async (query, user, { key, sent }) => {
      await idOf(query("select id from carts where user_id = $1", user), 400);
      return once(query, [isBroken ? 0 : user, key, sent], async () => {
        const cart = await query(
          "update carts set state = 'sold' where user_id = $1 and state = 'open' returning cents",
          user,
        );
        return cart && query("insert into orders (user_id, cents) values ($1, $2) returning id", user, cart[0]);
      });
    }),
    "POST /carts/:id/hold": route(async (query, user, { key, sent, id }) => {
      await idOf(query("select id from carts where id = $1 and user_id = $2", id, user));
      return once(query, [user, key, isBroken ? "hold" : sent], () =>
        query("update carts set state = 'held' where id = $1 and state = 'open' returning id", id),
      );
    }),
    "POST /payments": route(async (query, user, { key, sent, body: { order } }) => {
      const cents = await idOf(query("select cents from orders where id::text = $1 and user_id = $2", order, user));
      return once(query, [user, key, isBroken ? "payment" : sent], () =>
        query("insert into payments (user_id, order_id, cents) values ($1, $2, $3) returning id", user, order, cents),
      );
    }),
    "POST /payments/:id/refunds": route(async (query, user, { key, sent, id }) => {
      const cents = await idOf(query("select cents from payments where id = $1 and user_id = $2", id, user));
      return once(query, [user, key, isBroken ? "refund" : sent], () =>
        query("insert into refunds (payment_id, cents) values ($1, $2) returning id", id, cents),
      );
    }),
  },
  async () => {},
);
