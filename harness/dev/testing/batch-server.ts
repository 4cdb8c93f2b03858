/** A test service with batches in several forms, and with lists that are no batches. `BROKEN` enables its bugs. */
import { createHmac } from "node:crypto";
import { type Call, type Query, query, refusal, serve, transaction } from "./studio-kit.ts";

interface Item {
  readonly mark: string;
  readonly cents: number;
}

interface Line {
  readonly product: number;
  readonly quantity: number;
}

const { BROKEN, BANK_URL, BATCH_PHRASE = "" } = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists tills (id int primary key, balance int);
  create table if not exists slips (id serial primary key, mark text unique, cents int, position int);
  create table if not exists uploads (id serial primary key, fresh int, known int);
  create table if not exists request_keys (key text primary key);
  create table if not exists bills (id text primary key, state text default 'open');
  create table if not exists lines (id serial primary key, product int, quantity int);
  insert into bills values ('bill-of-anna'), ('bill-of-boris') on conflict do nothing;
  insert into tills values (1, 0) on conflict do nothing`);

const textOf = ({ sent }: Call): string => sent.slice(sent.indexOf(" ") + 1);
const jsonOf = (call: Call) => JSON.parse(textOf(call));
const sumOf = (items: readonly Item[]): number => items.reduce((sum, { cents }) => sum + cents, 0);
const book = (run: Query, cents: number) => run("update tills set balance = balance + $1", cents);
const isNew = (run: Query, key: string) =>
  run("insert into request_keys values ($1) on conflict do nothing returning 1", key);

async function claim(run: Query, items: readonly Item[]): Promise<readonly Item[]> {
  const insert = "insert into slips values (default, $1, $2, $3) on conflict do nothing returning 1";
  const fresh: Item[] = [];
  for (const [at, item] of items.entries()) if (await run(insert, item.mark, item.cents, at)) fresh.push(item);
  return fresh;
}

async function addLines(run: Query, lines: readonly Line[]): Promise<void> {
  for (const { product, quantity } of lines) await run("insert into lines values (default, $1, $2)", product, quantity);
}

const HANDLERS: Readonly<Record<string, (run: Query, call: Call) => Promise<unknown>>> = {
  async "POST /nested"(run, call) {
    const items: readonly Item[] = jsonOf(call).data.slips;
    const fresh = await claim(run, items);
    await book(run, sumOf(BROKEN && fresh.length > 0 ? items : fresh));
    await run("insert into uploads values (default, $1, $2)", fresh.length, items.length - fresh.length);
    return { results: items.map((item) => (fresh.includes(item) ? "accepted" : "duplicate")) };
  },
  async "POST /keyed"(run, call) {
    const items: readonly Item[] = jsonOf(call);
    const fresh = (await isNew(run, call.key)) ? await claim(run, items) : [];
    if (fresh.length === 0) return;
    const amount = sumOf(BROKEN ? items.filter(({ mark }) => fresh.some((one) => one.mark === mark)) : fresh);
    const headers = { "content-type": "application/json", "idempotency-key": call.key };
    await fetch(`${BANK_URL}/charges`, {
      method: "POST",
      headers,
      body: JSON.stringify({ amount, sent: items.length }),
    });
  },
  async "POST /signed"(run, call) {
    const signature = createHmac("sha256", BATCH_PHRASE).update(textOf(call)).digest("hex");
    if (call.response.req.headers["x-signature"] !== signature) throw refusal(401);
    for (const line of textOf(call).trim().split("\n")) {
      const fresh = await claim(run, [JSON.parse(line)]);
      if (BROKEN && fresh.length === 0) return;
      await book(run, sumOf(fresh));
    }
  },
  async "POST /bills"(run, call) {
    const ids: readonly string[] = jsonOf(call).bills;
    if (!BROKEN && new Set(ids).size < ids.length) throw refusal(422);
    if (await run("select 1 from bills where id = any($1) and state = 'paid'", ids)) throw refusal(409);
    await run("update bills set state = 'paid' where id = any($1)", ids);
    await book(run, 700 * ids.length);
  },
  async "POST /orders"(run, call) {
    if (await isNew(run, call.key)) await addLines(run, jsonOf(call));
  },
  async "POST /hashed"(run, call) {
    if (await isNew(run, call.sent)) await addLines(run, jsonOf(call));
  },
  async "POST /cart"(run, call) {
    const lines: readonly Line[] = jsonOf(call);
    await run(
      "delete from lines where product = any($1)",
      lines.map(({ product }) => product),
    );
    await addLines(run, lines);
  },
  async "PUT /list"(run, call) {
    await run("delete from lines");
    await addLines(run, jsonOf(call));
  },
};

serve(
  Object.fromEntries(
    Object.entries(HANDLERS).map(([route, handle]) => [route, (call: Call) => transaction((run) => handle(run, call))]),
  ),
  async () => undefined,
);
