/**
 * A wallet service on PostgreSQL, with top-ups through Stripe Checkout. Only the webhook handler writes to the
 * database. With `SWALLOWS` set, the handler responds with 200 even if its write fails.
 */
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const { PORT, DATABASE_URL, STRIPE_API_BASE, SWALLOWS } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 6 });
pool.on("error", () => undefined);
await pool.query("create table if not exists credits (session text primary key, reference text, amount int)");

type Response = readonly [status: number, body: object];

createServer(async (request, response) => {
  const [status, body] = await handle(request).catch((): Response => [500, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(PORT), "127.0.0.1");

async function handle(request: IncomingMessage): Promise<Response> {
  if (request.method === "GET") return [200, {}];
  const body = JSON.parse(await text(request));
  if (request.url !== "/hooks") return openSession(String(request.headers["idempotency-key"]), body);
  if (body.type !== "checkout.session.completed") return [200, {}];
  const { id, client_reference_id: reference, amount_total: amount } = body.data.object;
  const credit = pool.query("insert into credits values ($1, $2, $3) on conflict do nothing", [id, reference, amount]);
  await (SWALLOWS ? credit.catch(() => undefined) : credit);
  return [200, {}];
}

async function openSession(
  key: string,
  { amount, reference }: { amount: number; reference: string },
): Promise<Response> {
  const response = await fetch(`${STRIPE_API_BASE}/v1/checkout/sessions`, {
    method: "POST",
    headers: { authorization: "Bearer sk_test_example", "idempotency-key": key },
    body: new URLSearchParams({
      mode: "payment",
      success_url: "https://shop.example/thanks",
      client_reference_id: reference,
      "line_items[0][quantity]": "1",
      "line_items[0][price_data][currency]": "usd",
      "line_items[0][price_data][unit_amount]": String(amount),
      "line_items[0][price_data][product_data][name]": "Credit",
    }),
  });
  const { id } = (await response.json()) as { id?: string };
  return response.ok ? [201, { id }] : [503, {}];
}
