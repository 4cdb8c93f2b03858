/**
 * A test service for withdrawals with idempotency keys, on SQLite. With `BROKEN` set, a retry debits the balance again.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import Database from "libsql";

const { PORT, FILE = "", BROKEN } = process.env;
const database = new Database(FILE);
database.exec(`
  pragma busy_timeout = 10000; pragma journal_mode = wal; pragma synchronous = off;
  create table if not exists accounts (id integer primary key, owner text, balance integer, api_key text);
  create table if not exists withdrawals (key text primary key, account_id integer)`);

function withdraw(account: number, key: string): void {
  const { changes } = database.prepare("insert or ignore into withdrawals values (?, ?)").run([key, account]);
  if (changes > 0 || BROKEN) database.prepare("update accounts set balance = balance - 60 where id = ?").run([account]);
}

function open(owner: string): number {
  const insert = database.prepare("insert into accounts (owner, balance, api_key) values (?, 100, 'sk_private')");
  return Number(insert.run([owner]).lastInsertRowid);
}

createServer(async (request, response) => {
  const { owner = "" } = request.method === "POST" ? ((await json(request)) as { owner?: string }) : {};
  const account = Number(/^\/accounts\/(\d+)\/withdrawals$/.exec(request.url ?? "")?.[1]);
  if (account) database.transaction(() => withdraw(account, String(request.headers["idempotency-key"]))).immediate();
  const id = request.url === "/accounts" ? open(owner) : account;
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ id }));
}).listen(Number(PORT), "127.0.0.1");
