/** The smoke test of courier-server.ts. It takes each step in the comma-separated environment variable `ROUTES`. */
import { randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "" } = process.env;
const USER = { authorization: "Bearer only-for-this-test" };

async function send(line: string, fields = {}, own = {}): Promise<{ id?: string }> {
  const [method = "", path] = line.split(" ");
  const headers = { "content-type": "application/json", ...own };
  const response = await fetch(`${IDEMPROOF_URL}${path}`, { method, headers, body: JSON.stringify(fields) });
  if (!response.ok) throw new Error(`${line} got ${response.status}`);
  return (await response.json()) as { id?: string };
}

const newBox = async () => (await send("POST /kisten", { ort: "halle" }, USER)).id;
const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

const STEPS: Readonly<Record<string, () => Promise<unknown>>> = {
  takt: () => newBox().then(() => send("POST /takt")),
  sync: () => newBox().then(() => send("POST /sync", {}, USER)),
  async kisten() {
    const id = await newBox();
    await send(`PUT /kisten/${id}`, { lage: "unterwegs", um: hoursAgo(2) }, USER);
    await send(`PUT /kisten/${id}`, { lage: "da", um: hoursAgo(1) }, USER);
  },
  bons: () => send("POST /bons/9", {}, { "idempotency-key": randomUUID() }),
  kurs: () => send("POST /kurs", { wann: "2099-05-01T10:00:00Z" }),
  async einwurf() {
    await send("POST /einwurf", { zahl: 1, wert: 300 });
    await send("POST /einwurf", { zahl: 2, wert: 450 });
  },
};

for (const name of ROUTES.split(",")) await STEPS[name]?.();
