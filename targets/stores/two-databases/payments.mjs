// A payment is in one database, with its key. Its booking is in another, so no transaction holds both.
import pg from "pg";
import { MISMATCH, serve } from "../plain/serve.mjs";

async function open(url, table) {
  const pool = new pg.Pool({ connectionString: url }).on("error", (error) => console.error(error.message));
  await pool.query(`select pg_advisory_xact_lock(1); create table if not exists ${table}`);
  return pool;
}

/** `finish` gets a function that books the payment. It runs for a retry too. */
export async function start(finish) {
  const [shop, books] = await Promise.all([
    open(
      process.env.SHOP_URL,
      "payments (id uuid default gen_random_uuid(), key text unique, reference text, amount bigint, fingerprint text)",
    ),
    open(process.env.BOOKS_URL, "bookings (payment_id uuid primary key, reference text, amount bigint)"),
  ]);

  serve(async ({ key, reference, amount, fingerprint }) => {
    await shop.query(
      "insert into payments (key, reference, amount, fingerprint) values ($1, $2, $3, $4) on conflict do nothing",
      [key, reference, amount, fingerprint],
    );
    const [payment] = (await shop.query("select id, fingerprint from payments where key = $1", [key])).rows;
    if (payment.fingerprint !== fingerprint) return MISMATCH;
    await finish(() =>
      books.query("insert into bookings values ($1, $2, $3) on conflict do nothing", [payment.id, reference, amount]),
    );
    return { status: 201, body: { id: payment.id } };
  });
}
