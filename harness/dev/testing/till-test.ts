/** The smoke test of till-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */
import { createHmac, randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "", TILL_PHRASE = "" } = process.env;

async function post(path: string, fields = {}, own = {}, isSigned = false): Promise<{ id?: string }> {
  const body = JSON.stringify({ cents: 1250, ...fields });
  const signature = isSigned && { "x-signature": createHmac("sha256", TILL_PHRASE).update(body).digest("hex") };
  const headers = { "content-type": "application/json", "x-request-id": randomUUID(), ...own, ...signature };
  const response = await fetch(`${IDEMPROOF_URL}/${path}`, { method: "POST", headers, body });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
  return (await response.json()) as { id?: string };
}

const withKey = (path: string) => post(path, {}, { "idempotency-key": randomUUID() });
const deliver = (path: string) => post(path, { id: `evt_${randomUUID()}`, type: "paid", attempt: 1 }, {}, true);

const STEPS: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
  marks: (path) => post(path, { zeichen: "beleg-17" }),
  nonces: (path) => post(path, { till: 1, nonce: 1 }),
  headers: (path) => post(path, {}, { "x-op-key": randomUUID() }),
  drafts: (path) => post(path, { id: randomUUID() }),
  tips: (path) => post(path, { waiter: "maria" }),
  optional: withKey,
  joined: withKey,
  hashed: deliver,
  signed: deliver,
  async holds(path) {
    for (const action of ["capture", "void"]) await post(`${path}/${(await post(path)).id}/${action}`);
  },
};

for (const name of ROUTES.split(",")) await (STEPS[name] ?? post)(name);
