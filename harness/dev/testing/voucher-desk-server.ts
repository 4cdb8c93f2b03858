/**
 * A test service in which most routes execute a repeated request again. `POST /notes` refuses a request that reuses an
 * idempotency key with a different payload. It still responds with 200, so only the body shows the refusal. With
 * `BROKEN`, that response looks like a normal replay of the first response.
 */
import { query, refusal, serve, transaction } from "./studio-kit.ts";

await query(`select pg_advisory_xact_lock(1);
  create table if not exists vouchers (id int primary key, status text);
  create table if not exists wallets (id int primary key, balance int);
  create table if not exists notes (key text primary key, topic text);
  insert into vouchers values (9, 'open') on conflict do nothing;
  insert into wallets values (1, 5000) on conflict do nothing`);

serve(
  {
    "POST /vouchers/:id/redeem": ({ id }) =>
      transaction(async (run) => {
        await run("update vouchers set status = 'used' where id = $1", id);
        await run("update wallets set balance = balance + 500");
      }),
    "POST /deposits": () => query("update wallets set balance = balance + 70"),
    "POST /fees": () => query("update wallets set balance = balance - 30"),
    async "POST /notes"({ key, body: { topic } }) {
      if (key === "undefined") throw refusal(400);
      const isNew = await query("insert into notes values ($1, $2) on conflict do nothing returning 1", key, topic);
      const [stored] = (await query("select topic from notes where key = $1", key)) ?? [];
      return { outcome: stored === topic || process.env["BROKEN"] ? "saved" : "other-topic", isReplay: !isNew };
    },
  },
  async () => undefined,
);
