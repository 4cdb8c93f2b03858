/**
 * A service that responds first, and then mails three recipients from a job. Its keys and its queue are in memory.
 *
 * - `DEFECT`: `starts-over` mails all recipients in each try of a job, and `drops` loses every fifth job after the first ten.
 * - `NAMES=no`: the mails do not name their operation.
 * - `POLL_MS`: how often the worker looks for jobs. `BATCH`: how many it takes each time.
 * - `HEARTBEAT_MS`: it also calls the dependency without any request.
 */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const { PORT, DEPENDENCY, DEFECT, NAMES, POLL_MS = "50", BATCH = "Infinity", HEARTBEAT_MS } = process.env;
const RECIPIENTS = ["buyer@example.test", "seller@example.test", "courier@example.test"];
const RETRY_MS = 400;

interface Job {
  readonly reference: string;
  readonly sent: Set<string>;
}

const responses = new Map<string, string>();
const queue: Job[] = [];

async function call(path: string, body: object): Promise<void> {
  const headers = { "content-type": "application/json" };
  const response = await fetch(`${DEPENDENCY}${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
}

async function work(job: Job): Promise<void> {
  try {
    for (const to of RECIPIENTS) {
      if (job.sent.has(to) && DEFECT !== "starts-over") continue;
      const text = NAMES === "no" ? "A new order" : `The order ${job.reference}`;
      await call("/send", { to, text, day: new Date().toISOString().slice(0, 10) });
      job.sent.add(to);
    }
  } catch {
    setTimeout(() => queue.push(job), RETRY_MS);
  }
}

setInterval(() => queue.splice(0, Number(BATCH)).forEach(work), Number(POLL_MS));
if (HEARTBEAT_MS) setInterval(() => call("/heartbeat", {}).catch(() => undefined), Number(HEARTBEAT_MS));

createServer(async (request, response) => {
  if (request.method === "GET") return void response.end();
  const { reference } = (await json(request).catch(() => ({}))) as { reference?: string };
  const key = String(request.headers["idempotency-key"] ?? randomUUID());
  if (!responses.has(key)) {
    responses.set(key, JSON.stringify({ id: randomUUID() }));
    const isDropped = DEFECT === "drops" && responses.size > 10 && responses.size % 5 === 0;
    if (!isDropped) queue.push({ reference: String(reference), sent: new Set() });
  }
  response.writeHead(201, { "content-type": "application/json" }).end(responses.get(key));
}).listen(Number(PORT), "127.0.0.1");
