/**
 * A test service with idempotency keys, whose database rows look correct. With `BROKEN` set, each route misleads its
 * client. The route's path names the bug.
 */
import { randomInt, randomUUID } from "node:crypto";
import { type Call, type Query, query, refusal, serve, transaction } from "./studio-kit.ts";

const { BANK_URL, BROKEN } = process.env;
const TIMEOUT_MS = 1_500;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists keys (key text primary key, sent text, status int, response jsonb);
  create table if not exists slips (id serial primary key, amount int);
  create table if not exists locks (key text primary key);
  create table if not exists takings (till int primary key, total int default 0);
  insert into takings select generate_series(1, 500) on conflict do nothing`);

async function book(run: Query, { body }: Call): Promise<object> {
  const [slip] = (await run("insert into slips (amount) values ($1) returning id", body["amount"])) ?? [];
  return { slip };
}

/** Runs `work` once per idempotency key. Stores the status and the body, and replays them to retries. */
async function once(call: Call, work = book): Promise<object> {
  const [sent, status, response] = await transaction(async (run) => {
    if (await run("insert into keys values ($1, $2) on conflict do nothing returning 1", call.key, call.sent)) {
      const made = await work(run, call);
      await run(
        "update keys set status = $2, response = $3 where key = $1",
        call.key,
        "slip" in made ? 200 : 402,
        made,
      );
    }
    return (await run("select sent, status, response from keys where key = $1", call.key)) ?? [];
  });
  if (sent !== call.sent || status !== 200) throw refusal(sent === call.sent ? Number(status) : 422);
  return Object(response);
}

async function charge({ key, body }: Call): Promise<void> {
  const request = { method: "POST", headers: { "idempotency-key": key }, body: JSON.stringify(body) };
  if (!(await fetch(`${BANK_URL}/charges`, { ...request, signal: AbortSignal.timeout(TIMEOUT_MS) })).ok)
    throw refusal(502);
}

serve(
  {
    "POST /stored-refusal": (call) =>
      once(call).catch(async (error) => {
        if (BROKEN && error.status === 422) await query("update keys set status = 422 where key = $1", call.key);
        throw error;
      }),
    "POST /timeout-as-decline": (call) =>
      once(call, (run) =>
        charge(call).then(
          () => book(run, call),
          (error) => (BROKEN && error.name === "TimeoutError" ? {} : Promise.reject(error)),
        ),
      ),
    "POST /released-lock": async (call) => {
      const hasLock = await query("insert into locks values ($1) on conflict do nothing returning 1", call.key);
      try {
        if (!hasLock) throw refusal(409);
        const [sent] = (await query("select sent from keys where key = $1", call.key)) ?? [];
        if (sent !== undefined) throw refusal(sent === call.sent ? 409 : 422);
        const made = await book(query, call);
        await query("insert into keys values ($1, $2) on conflict do nothing", call.key, call.sent);
        return made;
      } finally {
        if (hasLock || BROKEN) await query("delete from locks where key = $1", call.key);
      }
    },
    // With `BROKEN`, a replay has the wrong `slip` id. That is hard to spot: it follows over 16 KiB of text, and
    // `ray_id` changes in every response anyway.
    "POST /other-id": async (call) => {
      let isFirst = false;
      const made = await once(call, async (run) => {
        isFirst = true;
        await run("update takings set total = total + $2 where till = $1", randomInt(1, 500), call.body["amount"]);
        return book(run, call);
      });
      return { terms: "text ".repeat(4_000), ray_id: randomUUID(), ...(BROKEN && !isFirst ? { slip: 0 } : made) };
    },
  },
  async () => undefined,
);
