/**
 * A test service that speaks Portuguese. `/recargas` puts each response inside a 200. `/cobrancas` uses statuses, and
 * replays a decline as a 200 with the failed object. With `BROKEN`, both claim a success without the work.
 */
import { randomUUID } from "node:crypto";
import { type Call, query, serve, transaction } from "./studio-kit.ts";

const { BROKEN, BANK_URL } = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists recargas (id serial primary key, chave text unique, valor int);
  create table if not exists cobrancas (id serial primary key, chave text unique, valor int, estado text)`);

const LOCK = "select 1 where pg_try_advisory_xact_lock(hashtext($1))";
const wrapped = (r: number, m: string, d: unknown = null) => ({ r, m, d, t: randomUUID() });

function topUp({ key, body: { valor } }: Call) {
  return transaction(async (run) => {
    if (!(Number(valor) > 0)) return wrapped(11, "valor errado");
    if (!(await run(LOCK, key))) return wrapped(12, "aguarde");
    const insert = () => run("insert into recargas values (default, $1, $2) returning id, valor", key, valor);
    const known = await run("select id, valor from recargas where chave = $1", key);
    const [n, booked] = known ?? (await (BROKEN ? insert().catch(() => [0, valor]) : insert())) ?? [];
    return booked === valor ? wrapped(0, "feito", { n, valor }) : wrapped(13, "outro valor");
  }).catch(() => wrapped(99, "sem banco"));
}

async function charge({ key, body: { valor }, response }: Call) {
  const [status, body] = await transaction<[number, object]>(async (run) => {
    if (!(await run(LOCK, key))) return [400, { m: "em andamento" }];
    const [id, booked, state] = (await run("select id, valor, estado from cobrancas where chave = $1", key)) ?? [];
    if (id) return booked === valor ? [200, { n: id, estado: BROKEN ? "paga" : state }] : [400, { m: "outro valor" }];
    const headers = { "content-type": "application/json", "idempotency-key": key };
    const paid = await fetch(`${BANK_URL}/charges`, {
      method: "POST",
      headers,
      body: JSON.stringify({ amount: valor }),
    });
    if (!paid.ok && paid.status !== 402) throw new Error("the bank is down");
    const estado = paid.ok ? "paga" : "negada";
    const [n] =
      (await run("insert into cobrancas values (default, $1, $2, $3) returning id", key, valor, estado)) ?? [];
    return paid.ok ? [201, { n, estado }] : [402, { m: "sem fundos" }];
  });
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}

serve({ "POST /recargas": topUp, "POST /cobrancas": charge }, async () => undefined);
