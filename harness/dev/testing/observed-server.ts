/**
 * A server that lets a test observe what faults do to its process. With the argument `worker` it has no port, and sends
 * heartbeats to the URL in `BEATS`.
 */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";

const { PORT, VERSION = "first", BEATS } = process.env;
const BEAT_MS = 20;
const start = randomUUID();

const tell = (words: string) => fetch(`${BEATS}/${words}`).catch(() => undefined);

if (process.argv[2] === "worker") {
  setInterval(() => void tell(`beat/${start}`), BEAT_MS);
} else {
  process.once("SIGTERM", () => void tell(`asked-to-end/${start}`).then(() => process.exit()));
  createServer((_, response) => response.end(JSON.stringify({ start, version: VERSION, now: Date.now() }))).listen(
    Number(PORT),
    "127.0.0.1",
  );
}
