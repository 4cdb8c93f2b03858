/** Sends one order with one key as plain HTTP requests, and logs each step. */
import { createHash, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Form } from "../vocabulary.ts";
import type { Service } from "./service.ts";

export interface Reply {
  /** The HTTP status, or 0 if no response arrived. */
  readonly status: number;
  /** The length and the hash of the body's bytes. */
  readonly body: string;
  readonly headers: Headers;
}

export interface Variation {
  readonly replica?: number;
  readonly amount?: number;
  readonly user?: "alice" | "bob";
  /** The handler responds with 503, before any effect. */
  readonly fails?: boolean;
}

export const NO_REPLY: Reply = { status: 0, body: "", headers: new Headers() };
export const TIMEOUT_MS = 10_000;
const RETRY_MS = 250;
/** How long a client retries. This exceeds the lease of 5 s that the targets set for libraries with leases. */
const PATIENCE_MS = 7000;

export class Order {
  readonly key = randomUUID();
  readonly replies: Reply[] = [];
  readonly steps: string[] = [];
  readonly #service: Service;
  readonly #path: string;

  constructor(service: Service, form?: Form) {
    this.#service = service;
    this.#path = form ? `/orders/${form}` : "/orders";
  }

  async send({ replica = 0, amount = 1999, user = "alice", fails }: Variation = {}): Promise<Reply> {
    const { urls, library } = this.#service;
    const { placement } = library.target.contract.key;
    const reply = await fetch(`${urls[replica % urls.length]}${this.#path}`, {
      method: "POST",
      headers: {
        "content-type": "application/json",
        authorization: `Bearer ${user}-token`,
        ...(fails && { "lab-fail": "before-effect" }),
        ...("header" in placement && { [placement.header]: this.key }),
      },
      body: JSON.stringify({
        ...(library.isReceiver && { id: this.key }),
        reference: this.key,
        amount,
        currency: "usd",
        item: "book",
      }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
      .then(replyOf)
      .catch(() => NO_REPLY);
    this.replies.push(reply);
    return reply;
  }

  /** Waits for the response, and adds it to `steps`. */
  async note(what: string, sent: Promise<Reply>): Promise<Reply> {
    const reply = await sent;
    this.steps.push(`${what}: ${wordsFor(reply)}`);
    return reply;
  }

  /** Retries until a response is final or `PATIENCE_MS` has passed. Returns the last response. */
  async retry(): Promise<Reply> {
    const startedAt = Date.now();
    for (let count = 1; ; count += 1) {
      const reply = await this.send({ replica: count });
      const seconds = Math.round((Date.now() - startedAt) / 1000);
      if (isFinal(reply) || Date.now() - startedAt > PATIENCE_MS)
        return this.note(
          count === 1 ? "a retry" : `the last of ${count} retries in ${seconds} s`,
          Promise.resolve(reply),
        );
      await sleep(RETRY_MS);
    }
  }
}

async function replyOf(response: Response): Promise<Reply> {
  const bytes = Buffer.from(await response.arrayBuffer());
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 12);
  return { status: response.status, body: `${bytes.length} bytes with hash ${hash}`, headers: response.headers };
}

export function isSuccess({ status }: Reply): boolean {
  return status >= 200 && status < 300;
}

export function isInProgress({ status }: Pick<Reply, "status">): boolean {
  return status === 409 || status === 423;
}

export function isFinal(reply: Reply): boolean {
  return reply.status !== 0 && reply.status < 500 && !isInProgress(reply);
}

export function wordsFor({ status }: Reply): string {
  return status === 0 ? "no response" : String(status);
}
