// What the box office changes. No request has a key: the state of a row lets only one attempt through.
// The zoo replaces one of the steps below by a wrong one.

export const STEPS = {
  // A second click waits for the row until the first one has committed or failed. Only then is "already paid" true.
  payInvoice: (pool, id) =>
    inTransaction(pool, async (db) => {
      const sql = "update invoices set status = 'paid' where id = $1 and status = 'open' returning amount";
      const [invoice] = (await db.query(sql, [id])).rows;
      if (invoice === undefined) return false;
      await db.query("insert into payments (invoice_id, amount) values ($1, $2)", [id, invoice.amount]);
      return true;
    }),

  // Two runs may both list a membership. Only one can move its date, and that one writes the invoice in the same commit.
  billMembership: (pool, { id, name, fee }) =>
    inTransaction(pool, async (db) => {
      const sql = "update memberships set due_on = due_on + 30 where id = $1 and due_on <= current_date";
      if ((await db.query(sql, [id])).rowCount === 0) return;
      await db.query("insert into invoices (note, amount) values ($1, $2)", [name, fee]);
    }),

  // One statement checks for a free seat and takes it. A buyer pays only after that.
  bookSeat: (pool, id, buyer) =>
    inTransaction(pool, async (db) => {
      const sql = "update shows set sold = sold + 1 where id = $1 and sold < seats returning price";
      const [show] = (await db.query(sql, [id])).rows;
      if (show === undefined) return false;
      await db.query("insert into tickets (show_id, buyer) values ($1, $2)", [id, buyer]);
      await db.query("insert into payments (show_id, amount) values ($1, $2)", [id, show.price]);
      return true;
    }),
};

export async function inTransaction(pool, work) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await work(db);
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    // A connection with an error is closed, which also ends its transaction.
    db.release(error);
    throw error;
  }
}
