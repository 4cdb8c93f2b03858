/** The smoke test of batch-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */
import { createHmac, randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "", BATCH_PHRASE = "" } = process.env;

async function send(path: string, value: unknown, own = {}, method = "POST"): Promise<void> {
  const body = typeof value === "string" ? value : JSON.stringify(value);
  const headers = { "content-type": "application/json", ...own };
  const response = await fetch(`${IDEMPROOF_URL}/${path}`, { method, headers, body });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
}

const item = (cents: number) => ({ mark: randomUUID(), cents });
const lines = (...products: number[]) => products.map((product) => ({ product, quantity: 3 }));
const key = () => ({ "idempotency-key": randomUUID() });

const STEPS: Readonly<Record<string, (path: string) => Promise<void>>> = {
  nested: (path) => send(path, { tags: ["shop"], data: { slips: [item(100), item(250), item(400)] } }),
  keyed: (path) => send(path, [{ cents: 150, mark: 7 }], key()),
  signed(path) {
    // The router reads a body that begins with a brace as one document.
    const body = [item(100), item(250)].map((one) => ` ${JSON.stringify(one)}\n`).join("");
    const signature = createHmac("sha256", BATCH_PHRASE).update(body).digest("hex");
    return send(path, body, { "content-type": "application/x-ndjson", "x-signature": signature });
  },
  bills: (path) => send(path, { bills: ["bill-of-anna"] }),
  orders: (path) => send(path, lines(11, 12), key()),
  hashed: (path) => send(path, lines(21, 22)),
  cart: (path) => send(path, lines(31, 32)),
  list: (path) => send(path, lines(41, 42), {}, "PUT"),
};

for (const name of ROUTES.split(",")) await STEPS[name]?.(name);
