/** Injects the key eviction fault into a Redis server that Idemproof started. */
import { createConnection } from "node:net";
import type { Injection, StoreControls } from "../../../model/run/controls.ts";
import { encoded, loginOf } from "./resp.ts";

const RESPONSE_MS = 5_000;
/** The most eviction rounds. Each round evicts a few hundred keys. */
const TRIES_MAX = 100;
const NOTHING_TO_EVICT = "Redis had no key with an expiry, so it had nothing to evict";

export function evictionOf(url: string): NonNullable<StoreControls["evict"]> {
  return () => evictAll(url);
}

/** Evicts all keys that have an expiry. Under the usual policy, Redis evicts only such keys when its memory is full. */
async function evictAll(url: string): Promise<Injection> {
  const before = await evictedKeys(url);
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const keyspace = await ask(url, ["INFO keyspace"]);
    if (!/expires=[1-9]/.test(keyspace)) {
      if (tries === 0 && keyspace.includes("# Keyspace")) return { hasFired: false, impossible: NOTHING_TO_EVICT };
      break;
    }
    // Send the commands in one packet, so that no request of the target sees the memory full.
    await ask(url, ["CONFIG SET maxmemory-policy volatile-ttl", "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0"]);
  }
  const evicted = (await evictedKeys(url)) - before;
  return { hasFired: evicted > 0, place: `${evicted} keys` };
}

async function evictedKeys(url: string): Promise<number> {
  return Number(/evicted_keys:(\d+)/.exec(await ask(url, ["INFO stats"]))?.[1] ?? 0);
}

/** Sends the commands in one packet, and returns the text of all responses. It does not load the large Redis client. */
export function ask(url: string, commands: readonly (string | readonly string[])[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const { hostname, port } = new URL(url);
    const socket = createConnection({ host: hostname, port: Number(port), timeout: RESPONSE_MS });
    let text = "";
    socket.setEncoding("utf8").on("data", (part: string) => {
      text += part;
    });
    socket.once("timeout", () => socket.destroy(new Error("Redis did not respond in time")));
    socket.once("error", reject);
    socket.once("end", () => resolve(text));
    socket.write([...loginOf(url), ...commands, "QUIT"].map(asSent).join(""));
  });
}

/** A string is sent as an inline command. An array is encoded, so its words can contain any text. */
function asSent(command: string | readonly string[]): string {
  return typeof command === "string" ? `${command}\r\n` : encoded(command);
}
