// An HTTP service with one operation and no failpoints. Idemproof finds its steps in what it sends to its stores.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

export const MISMATCH = { status: 422, body: { error: "this key was used for another request" } };

/** `pay` gets the key, the payment, and its fingerprint, and returns a status and a body. */
export function serve(pay) {
  createServer(async (request, response) => {
    const { status, body } = await respond(request, pay).catch((error) => {
      console.error(error.message);
      return { status: 503, body: { error: "try again" } };
    });
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }).listen(Number(process.env.PORT), "127.0.0.1");
}

async function respond(request, pay) {
  if (request.url === "/health") return { status: 200, body: {} };
  const key = request.headers["idempotency-key"] ?? "";
  const { reference, amount } = JSON.parse(await text(request));
  const isValid = /^[!-~]{1,255}$/.test(key) && /^.{1,200}$/.test(reference) && Number.isInteger(amount) && amount > 0;
  if (!isValid) return { status: 400, body: { error: "invalid request" } };
  return pay({ key, reference, amount, fingerprint: `${amount} ${reference}` });
}
