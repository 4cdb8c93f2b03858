/**
 * Tells a test what faults did to its process. As a `worker` it has no port, and shows that it runs by asking the URL in
 * `BEATS` again and again.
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
