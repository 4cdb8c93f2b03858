/** A service on SQLite. With `BROKEN`, it commits an order first and its key a moment later. With `SWALLOWS`, it hides errors. */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Database from "libsql";

const { PORT, FILE = "", BROKEN, SWALLOWS } = process.env;
const database = new Database(FILE);
database.exec(`
  pragma busy_timeout = 10000; pragma journal_mode = wal; pragma synchronous = off;
  create table if not exists orders (reference text); create table if not exists keys (key text primary key)`);

const isUsed = (key: string): boolean => database.prepare("select 1 from keys where key = ?").all([key]).length > 0;
const addOrder = (reference: string) => database.prepare("insert into orders values (?)").run([reference]);
const addKey = (key: string) => database.prepare("insert into keys values (?)").run([key]);

async function order(key: string, reference: string): Promise<void> {
  if (isUsed(key)) return;
  if (BROKEN === undefined) {
    database.transaction(() => [addOrder(reference), addKey(key)]).immediate();
    return;
  }
  addOrder(reference);
  await sleep(100 + 600 * Math.random());
  addKey(key);
}

createServer(async (request, response) => {
  try {
    if (request.method === "POST") {
      const { reference } = (await json(request)) as { reference: string };
      await order(String(request.headers["idempotency-key"]), reference);
    }
    response.writeHead(200).end("{}");
  } catch {
    response.writeHead(SWALLOWS ? 200 : 500).end("{}");
  }
}).listen(Number(PORT), "127.0.0.1");
