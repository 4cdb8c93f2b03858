/** The routes of studio-server.ts that have one defect each. `FIXED` repairs all of them. */
import { type Call, type Query, query, type Routes, refusal, transaction } from "./studio-kit.ts";

const isFixed = Boolean(process.env["FIXED"]);
const LOCK = isFixed ? "for update" : "";

export const DEFECT_SCHEMA = `
  create table if not exists @@members (id int primary key, @state text, @balance numeric, @hours int, @visits int,
    @paid_until timestamptz default now(), @began timestamptz default now());
  create table if not exists @@receipts (@key text primary key, @sent text);
  create table if not exists @@lessons (id serial primary key, @member int references @@members, @price int);
  create table if not exists @@notices (id serial primary key, @topic text);
  create table if not exists @@parcels (id serial primary key, @street text);
  create table if not exists @@refunds (id serial primary key, @sum int);
  create table if not exists @@tickets (@key text primary key, @sent text, @owner uuid, @until timestamptz, @reply json);
  create table if not exists @@cards (id uuid primary key default gen_random_uuid(), @worth int);
  create table if not exists @@comments (id serial primary key, @token text, @words text);
  create table if not exists @@rooms (@label text primary key);
  insert into @@members values (1, 'open', 100, 100, 0) on conflict do nothing`;

export const defectiveRoutes: Routes = {
  // This route reads without a lock, so a race books the lesson twice.
  "POST /lessons": () =>
    transaction(async (query) => {
      if ((await query(`select @state from @@members ${LOCK}`))?.[0] !== "open") return;
      await query("insert into @@lessons (@member, @price) values (1, 40)");
      await query("update @@members set @state = 'booked'");
    }),
  "POST /hours": repeatedDespiteKey("update @@members set @hours = @hours - 4"),
  "POST /notices": repeatedDespiteKey("insert into @@notices (@topic) values ('welcome')"),
  "POST /extensions": repeatedDespiteKey("update @@members set @paid_until = @paid_until + interval '2 hours'"),
  // Without `FIXED`, concurrent requests lose an increment of the visit counter.
  "POST /visits": () =>
    transaction(async (query) => {
      const [visits] = (await query(`select @visits from @@members ${LOCK}`)) ?? [];
      await query("insert into @@notices (@topic) values ('visit')");
      await query("update @@members set @visits = $1", Number(visits) + 1);
    }),
  // This route swallows the error of its insert.
  "POST /parcels": async () => {
    const mark = async (query: Query) => {
      if (!(await query("update @@members set @state = 'sent' where @state <> 'sent' returning id")))
        throw refusal(409);
    };
    const insert = (query: Query) => query("insert into @@parcels (@street) values ('main street')");
    if (isFixed) return transaction((query) => mark(query).then(() => insert(query)));
    return mark(query).then(() => insert(query).catch(console.error));
  },
  // Without `FIXED`, two concurrent requests with the same key both credit the balance.
  "POST /topups": ({ key, sent, body }) =>
    transaction(async (query) => {
      const [seen] = (await query("select @sent from @@receipts where @key = $1", key)) ?? [];
      if ((await isNew(query, { key, sent })) || (!isFixed && !seen))
        await query("update @@members set @balance = @balance + $1", body["amount"]);
    }),
  // This route is correct. Its price depends on the current time.
  "POST /checkouts": async () => {
    const sql = `update @@members set @state = 'left', @balance = @balance - extract(epoch from now() - @began)::numeric(9, 3)
      where @state <> 'left' returning id`;
    if (!(await query(sql))) throw refusal(409);
  },
  // Two concurrent requests duplicate the first notice, and a race for the last refund exceeds the limit.
  "POST /refunds": ({ body }) =>
    transaction(async (query) => {
      await query(`select id from @@members ${LOCK}`);
      const [sum] = (await query("select coalesce(sum(@sum), 0)::int from @@refunds")) ?? [];
      if (Number(sum) + Number(body["amount"]) > 100) throw refusal(422);
      await query("insert into @@refunds (@sum) values ($1)", body["amount"]);
      if (sum === 0) await query("insert into @@notices (@topic) values ('first')");
    }),
  // Without `FIXED`, any failed or rejected request deletes the record of its idempotency key.
  "POST /cards": (call) =>
    issueCard(call, true).catch(async (error: unknown) => {
      if (!isFixed) await query("delete from @@tickets where @key = $1", call.key);
      throw error;
    }),
  // Without `FIXED`, a request still commits after its lease has expired and a retry has taken over the key.
  "POST /vouchers": (call) => issueCard(call, isFixed),
  // Without `FIXED`, submitting the form twice saves two comments.
  "POST /comments": async ({ body, response }) => {
    await transaction(async (query) => {
      await query(`select id from @@members ${LOCK}`);
      const form = [body["_token"], body["words"]];
      if (!isFixed || !(await query("select id from @@comments where @token = $1 and @words = $2", ...form)))
        await query("insert into @@comments (@token, @words) values ($1, $2)", ...form);
    });
    response.writeHead(303, { location: "/comments" }).end();
  },
  // Without `FIXED`, a repeated request violates the primary key and gets a 500.
  "POST /rooms": async () => {
    if (!(await query(`insert into @@rooms values ('blue') ${isFixed ? "on conflict do nothing" : ""} returning 1`)))
      throw refusal(409);
  },
};

function repeatedDespiteKey(sql: string): Routes[string] {
  return (call) =>
    transaction(async (query) => {
      if ((await isNew(query, call)) || !isFixed) await query(sql);
    });
}

async function isNew(query: Query, { key, sent }: Pick<Call, "key" | "sent">): Promise<boolean> {
  const values = [key, sent];
  if (await query("insert into @@receipts values ($1, $2) on conflict do nothing returning 1", ...values)) return true;
  if (await query("select 1 from @@receipts where @key = $1 and @sent = $2", ...values)) return false;
  throw refusal(422);
}

async function issueCard({ key, sent, body }: Call, isFenced: boolean): Promise<unknown> {
  const owner = crypto.randomUUID();
  const claim = `insert into @@tickets as old values ($1, $2, $3, now() + interval '30 s') on conflict (@key) do update
    set @owner = $3, @until = excluded.@until where old.@reply is null and old.@until < now() returning 1`;
  if (!(await query(claim, key, sent, owner))) {
    const [first, reply] = (await query("select @sent, @reply from @@tickets where @key = $1", key)) ?? [];
    if (first !== sent || !reply) throw refusal(first === sent ? 409 : 422);
    return reply;
  }
  return transaction(async (query) => {
    const [id] = (await query("insert into @@cards (@worth) values ($1) returning id", body["amount"])) ?? [];
    const finish = `update @@tickets set @reply = $2 where @key = $1 and (@owner = $3 or ${!isFenced}) returning 1`;
    if (!(await query(finish, key, { id }, owner))) throw refusal(409);
    return { id };
  });
}
