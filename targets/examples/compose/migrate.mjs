import { pool } from "./database.mjs";

await pool.query(`
  create table if not exists orders (
    id bigint generated always as identity primary key, caller text not null, reference text not null,
    amount bigint not null);
  create table if not exists idempotency_keys (
    caller text, key text, fingerprint text not null, response text, primary key (caller, key));
  create table if not exists outbox (order_id bigint primary key);
  create table if not exists receipts (order_id bigint primary key)`);
await pool.end();
