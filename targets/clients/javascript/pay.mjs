/** Pays for one order, and retries correctly. Each broken client replaces one of the `habits` below. */
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const { API_URL, ORDER, STATE_DIR } = process.env;
const ATTEMPTS = 5;
// These two are short to keep the tests quick. A real client waits about ten times as long.
const TIMEOUT_MS = 2_000;
const FIRST_WAIT_MS = 60;

export const EXIT = { succeeded: 0, failed: 1, unknown: 2 };

/** `answer` is null if no complete response arrived. */
export const correct = {
  newKey: () => randomUUID(),
  remembered,
  headers: (key) => ({ "idempotency-key": key }),
  body: () => ({ amount: 1999, currency: "usd", reference: ORDER }),
  isRetryable: (answer) => answer === null || answer.status >= 500 || [409, 429].includes(answer.status),
  backoffMs: (attempt) => FIRST_WAIT_MS * 2 ** attempt * (0.5 + Math.random() / 2),
  retryAfterMs(header) {
    if (!header) return 0;
    return /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now() || 0;
  },
  withoutFinalAnswer: EXIT.unknown,
};

export async function pay(changes = {}) {
  const habits = { ...correct, ...changes };
  const key = habits.remembered(habits.newKey);
  for (let attempt = 0; ; attempt += 1) {
    const answer = await send(habits.headers(key), habits.body());
    if (!habits.isRetryable(answer)) process.exit(answer?.ok ? EXIT.succeeded : EXIT.failed);
    if (attempt + 1 === ATTEMPTS) process.exit(habits.withoutFinalAnswer);
    await sleep(Math.max(habits.backoffMs(attempt, answer), habits.retryAfterMs(answer?.headers.get("retry-after"))));
  }
}

/** The key is on the disk before the first attempt. A real program stores it in the row of its order. */
function remembered(newKey) {
  const file = join(STATE_DIR, `${encodeURIComponent(ORDER)}.key`);
  if (!existsSync(file)) {
    writeFileSync(`${file}.new`, newKey(), { flush: true });
    renameSync(`${file}.new`, file);
  }
  return readFileSync(file, "utf8");
}

async function send(headers, body) {
  try {
    const answer = await fetch(`${API_URL}/charges`, {
      method: "POST",
      headers: { "content-type": "application/json", ...headers },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    await answer.arrayBuffer();
    return answer;
  } catch (error) {
    console.error(`no response: ${error.cause?.message ?? error.message}`);
    return null;
  }
}
