// Writes one receipt for each order in the outbox.
import { setTimeout as sleep } from "node:timers/promises";
import { pool } from "./database.mjs";

for (;;) {
  await pool
    .query("with due as (delete from outbox returning order_id) insert into receipts select order_id from due")
    .catch((error) => console.error(error.message));
  await sleep(200);
}
