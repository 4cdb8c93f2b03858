/**
 * A test service whose idempotency keys and ids have unusual names and formats. `BROKEN` enables its bugs. Its smoke
 * test is till-test.ts.
 */
import { createHmac } from "node:crypto";
import { type Call, type Query, query, refusal, serve, transaction } from "./studio-kit.ts";

const { BROKEN, TILL_PHRASE = "" } = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists tills (id int primary key, balance int);
  create table if not exists slips (id serial primary key, mark text unique, cents int, trace text);
  create table if not exists holds (id serial primary key, state text default 'open');
  create table if not exists drafts (id text primary key, cents int);
  insert into tills values (1, 0) on conflict do nothing`);

const headerOf = ({ response }: Call, name: string) => response.req.headers[name];
const add = (run: Query, cents: unknown) => run("update tills set balance = balance + $1", cents);

/** Credits the amount once per `mark`, which acts as the idempotency key. */
function book(call: Call, mark: unknown, { compares = true, credit = add } = {}) {
  const { cents } = call.body;
  return transaction(async (run) => {
    const insert = "insert into slips values (default, $1, $2, $3) on conflict do nothing returning id";
    const made = await run(insert, mark, cents, headerOf(call, "x-request-id"));
    if (made) return credit(run, cents).then(() => ({ id: made[0] }));
    const [id, booked] = (await run("select id, cents from slips where mark = $1", mark)) ?? [];
    if (compares && booked !== cents) throw refusal(422);
    return { id };
  });
}

async function addWithoutLock(run: Query, cents: unknown) {
  const [balance] = (await run("select balance from tills")) ?? [];
  return run("update tills set balance = $1", Number(balance) + Number(cents));
}

function verified(call: Call): Call {
  const signature = createHmac("sha256", TILL_PHRASE).update(JSON.stringify(call.body)).digest("hex");
  if (headerOf(call, "x-signature") !== signature) throw refusal(401);
  return call;
}

function close({ id }: Call, state: string, cents: number) {
  return transaction(async (run) => {
    // With `BROKEN`, capture and void take different locks. Each is then safe against its own duplicates, but they can
    // race with each other.
    await run("select pg_advisory_xact_lock($1)", BROKEN ? state.length : 2);
    if (!(await run("select 1 from holds where id = $1 and state = 'open'", id))) throw refusal(409);
    await run("update holds set state = $2 where id = $1", id, state);
    await add(run, cents);
  });
}

serve(
  {
    "POST /marks": (call) => book(call, call.body["zeichen"], { compares: !BROKEN }),
    "POST /nonces": (call) => book(call, `nonce ${call.body["nonce"]}`, { compares: !BROKEN }),
    "POST /headers": (call) => book(call, headerOf(call, "x-op-key"), { compares: !BROKEN }),
    "POST /traces": (call) => book(call, null),
    "POST /drafts": ({ body }) =>
      query("insert into drafts values ($1, $2) on conflict (id) do update set cents = $2", body["id"], body["cents"]),
    "POST /tips": (call) => book(call, call.body["waiter"], { compares: !BROKEN }),
    "POST /optional": (call) => {
      const key = headerOf(call, "idempotency-key");
      return book(call, key ?? (BROKEN ? "none" : null), { compares: key !== undefined });
    },
    "POST /joined": (call) => book(call, BROKEN ? call.key : call.key.split(",")[0]),
    "POST /hashed": (call) => book(verified(call), BROKEN ? call.sent : call.body["id"]),
    "POST /signed": (call) => book(verified(call), call.body["id"], { credit: BROKEN ? addWithoutLock : add }),
    "POST /holds": async () => ({ id: `hold_${await query("insert into holds default values returning id")}` }),
    "POST /holds/hold_:id/capture": (call) => close(call, "captured", 500),
    "POST /holds/hold_:id/void": (call) => close(call, "void", 0),
  },
  async () => undefined,
);
