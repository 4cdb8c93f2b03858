/** The state of a broker for checkpoints: a row for each message that a replica has published. A restore drains the queues. */
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";
import { cellOf, rowsOf, tableOf } from "../../model/run/table-state.ts";
import { FRAME, type Frame } from "./frames.ts";
import { contentHeaderOf, type Destination, destinationOf } from "./methods.ts";

interface Coming extends Destination {
  messageId: string;
  missingBytes: number;
  readonly body: Buffer[];
}

/** Replies, and the heartbeats and commands of Celery's workers. */
const BOOKKEEPING = /^amq\.(gen-|rabbitmq\.reply-to)|^celeryev|\.pidbox/;
/** A service may declare a queue for each request. */
const QUEUES_MAX = 1_000;

export class SentMessages implements RestorableStore {
  readonly #purge: (queue: string) => Promise<void>;
  readonly #queues = new Set<string>();
  /** Null until the first reading, so that a load keeps no messages. */
  #tables: StoreState["tables"] | null = null;

  constructor(purge: (queue: string) => Promise<void>) {
    this.#purge = purge;
  }

  async read(): Promise<StoreState> {
    this.#tables ??= new Map();
    return { tables: this.#tables, counters: new Map() };
  }

  async write({ tables }: StoreState): Promise<void> {
    await Promise.all([...this.#queues].map(this.#purge));
    this.#tables = tables;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#tables = null;
  }

  /** For one connection. Call the result with each frame that the replica sends. */
  follower(): (frame: Frame) => void {
    const byChannel = new Map<number, Coming>();
    return ({ type, channel, payload }) => {
      const named = type === FRAME.method ? destinationOf(payload) : null;
      if (named?.exchange === "" && named.key !== "" && this.#queues.size < QUEUES_MAX) this.#queues.add(named.key);
      if (named?.isPublished && this.#tables !== null)
        byChannel.set(channel, { ...named, messageId: "", missingBytes: 0, body: [] });
      const coming = byChannel.get(channel);
      if (coming === undefined || type === FRAME.method) return;
      if (type === FRAME.header)
        ({ messageId: coming.messageId, bodyBytes: coming.missingBytes } = contentHeaderOf(payload));
      else {
        coming.body.push(payload);
        coming.missingBytes -= payload.length;
      }
      if (coming.missingBytes > 0) return;
      byChannel.delete(channel);
      this.#add(coming);
    };
  }

  /** A consumer can recognize a copy by its message id, so such a copy adds no row. */
  #add({ exchange, key, messageId, body }: Coming): void {
    if (this.#tables === null || BOOKKEEPING.test(exchange || key)) return;
    const name = `amqp:${exchange || key}`;
    const rows = rowsOf(this.#tables.get(name));
    if (rows.some((row) => row["message_id"] === messageId && row["routing_key"] === key)) return;
    const row = { routing_key: key, message_id: messageId || null, body: cellOf(Buffer.concat(body)) };
    this.#tables = new Map(this.#tables).set(name, tableOf([...rows, row], []));
  }
}
