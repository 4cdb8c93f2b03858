// Redis holds the keys and the balances. As with ioredis, a command whose connection closes is sent again.
import { randomUUID } from "node:crypto";
import { createClient, ErrorReply } from "@redis/client";
import { MISMATCH, serve } from "../plain/serve.mjs";

const LEASE_MS = "1000";
const TRIES = 3;

/** `credit`: a script with the keys of the claim, the result, and the balance. Its values: token, result, amount. */
export async function start(credit) {
  const redis = createClient({ url: process.env.REDIS_URL, socket: { reconnectStrategy: 20 } });
  await redis.on("error", (error) => console.error(error.message)).connect();
  const send = (command, tries = TRIES) =>
    redis.sendCommand(command).catch((error) => {
      if (error instanceof ErrorReply || tries === 1) throw error;
      return send(command, tries - 1);
    });

  serve(async ({ key, reference, amount, fingerprint }) => {
    const keys = [`claim:${key}`, `result:${key}`, `balance:${reference}`];
    const token = randomUUID();
    // A claim that is sent again looks taken, until its lease ends.
    const isClaimed = await send(["SET", keys[0], token, "NX", "PX", LEASE_MS]);
    if (isClaimed && !(await send(["EXISTS", keys[1]])))
      await send(["EVAL", credit, "3", ...keys, token, JSON.stringify({ id: token, fingerprint }), String(amount)]);
    const result = JSON.parse(await send(["GET", keys[1]]));
    if (result === null) return { status: 409, body: { error: "in progress" } };
    return result.fingerprint === fingerprint ? { status: 201, body: { id: result.id } } : MISMATCH;
  });
}
