/** The state of a broker for checkpoints: a row for each message that the service has published. A restore drains the queues. */
import type { RestorableStore, Row, StoreState } from "../../model/run/store-state.ts";
import { cellOf, rowsOf, tableOf } from "../../model/run/table-state.ts";
import type { Delivery, OnDelivery } from "./delivery-watch.ts";
import { FRAME, type Frame } from "./frames.ts";
import { contentHeaderOf, type Destination, destinationOf } from "./methods.ts";

interface Coming extends Destination {
  messageId: string;
  missingBytes: number;
  readonly body: Buffer[];
}

interface Sent {
  readonly table: string;
  readonly messageId: string;
  readonly body: string;
  readonly rowOfWorker?: Row;
  isHeld: boolean;
}

/** Matches the queues and exchanges to ignore: reply queues, and the heartbeats and commands of Celery's workers. */
const BOOKKEEPING = /^amq\.(gen-|rabbitmq\.reply-to)|^celeryev|\.pidbox/;
/** Limit for tracked queues, because a service may declare a queue for each request. */
const QUEUES_MAX = 1_000;
/** Limit for the names in the note on expiring messages. */
const EXPIRING_MAX = 6;

export class SentMessages implements RestorableStore {
  readonly #purge: (queue: string) => Promise<void>;
  readonly #queues = new Set<string>();
  /** The exchanges and queues, as table names, whose messages the service itself consumes. */
  readonly #consumed = new Set<string>();
  /** The exchanges and queues whose messages have a time to live. */
  readonly #expiring = new Set<string>();
  /** The messages that were published since the last restore and are not acknowledged yet. */
  #open: Sent[] = [];
  /** Messages that a consumer held during a restore. A purge misses them, so they are removed when redelivered. */
  #stale: readonly Sent[] = [];
  /** The published messages as tables. Null until the first `read`, so that a load test keeps no messages in memory. */
  #tables: StoreState["tables"] | null = null;

  constructor(purge: (queue: string) => Promise<void>) {
    this.#purge = purge;
  }

  /** A trial moves stored times, but not the broker's clock. */
  get uncompared(): readonly string[] {
    const names = [...this.#expiring].sort().join(", ");
    return names === "" ? [] : [`no trial waited for the messages of ${names} to expire in RabbitMQ`];
  }

  async read(): Promise<StoreState> {
    this.#tables ??= new Map();
    // Only messages that the service consumes are due. Others are for another service, or wait in a retry queue.
    const isDue = this.#open.some(({ table }) => this.#consumed.has(table));
    return {
      tables: this.#tables,
      counters: new Map(),
      jobs: isDue ? "due" : this.#open.length > 0 ? "delayed" : "none",
    };
  }

  async write({ tables, agedMs }: StoreState): Promise<void> {
    if (agedMs !== undefined) return;
    await Promise.all([...this.#queues].map(this.#purge));
    this.#stale = [...this.#stale, ...this.#open].filter(({ isHeld }) => isHeld);
    this.#open = [];
    this.#tables = tables;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#tables = null;
  }

  delivered({ messageId, body, isRedelivered, canBeKept }: Delivery): ReturnType<OnDelivery> {
    const isIt = (one: Sent): boolean => !one.isHeld && one.messageId === messageId && one.body === body;
    const stale = isRedelivered && canBeKept ? this.#stale.find(isIt) : undefined;
    const sent = stale ?? this.#open.find(isIt);
    if (sent === undefined) return () => undefined;
    if (stale !== undefined) {
      this.#forget(stale);
      return "remove";
    }
    sent.isHeld = true;
    this.#consumed.add(sent.table);
    this.#noteOwnQueue(sent);
    return (ending) => {
      sent.isHeld = false;
      // Forget a message only when it is acknowledged, because a rejected one may return from a dead-letter queue.
      if (ending === "acknowledged") this.#forget(sent);
    };
  }

  /** Returns a function for one connection. Call it with each frame that the process sends. */
  follower(isOfWorker: boolean): (frame: Frame) => void {
    const byChannel = new Map<number, Coming>();
    return ({ type, channel, payload }) => {
      const named = type === FRAME.method ? destinationOf(payload) : null;
      if (named?.exchange === "" && named.key !== "" && this.#queues.size < QUEUES_MAX) this.#queues.add(named.key);
      if (named?.isPublished === false && payload.includes("x-message-ttl")) this.#noteExpiry(named);
      if (named?.isPublished && this.#tables !== null)
        byChannel.set(channel, { ...named, messageId: "", missingBytes: 0, body: [] });
      const coming = byChannel.get(channel);
      if (coming === undefined || type === FRAME.method) return;
      if (type === FRAME.header) {
        const header = contentHeaderOf(payload);
        [coming.messageId, coming.missingBytes] = [header.messageId, header.bodyBytes];
        if (header.expires) this.#noteExpiry(coming);
      } else {
        coming.body.push(payload);
        coming.missingBytes -= payload.length;
      }
      if (coming.missingBytes > 0) return;
      byChannel.delete(channel);
      this.#add(coming, isOfWorker);
    };
  }

  #noteExpiry({ exchange, key }: Destination): void {
    const name = exchange || key;
    if (name !== "" && !BOOKKEEPING.test(name) && this.#expiring.size < EXPIRING_MAX) this.#expiring.add(name);
  }

  #forget(sent: Sent): void {
    this.#open = this.#open.filter((one) => one !== sent);
    this.#stale = this.#stale.filter((one) => one !== sent);
  }

  /** Removes the row of a message from one worker to another, such as a retry. It is a step of a job, not an effect. */
  #noteOwnQueue({ table, rowOfWorker }: Sent): void {
    const rows = rowsOf(this.#tables?.get(table));
    this.#tables &&= new Map(this.#tables).set(table, {
      ...tableOf(
        rows.filter((row) => row !== rowOfWorker),
        [],
      ),
      isOwnQueue: true,
    });
  }

  /**
   * Records a published message as a row. A duplicate with the same message id adds no row, because a consumer can
   * detect it.
   */
  #add({ exchange, key, messageId, body }: Coming, isOfWorker: boolean): void {
    if (this.#tables === null || BOOKKEEPING.test(exchange || key)) return;
    const name = `amqp:${exchange || key}`;
    const rows = rowsOf(this.#tables.get(name));
    const isCopy = rows.some((row) => row["message_id"] === messageId && row["routing_key"] === key);
    const row = { routing_key: key, message_id: messageId || null, body: cellOf(Buffer.concat(body)) };
    this.#open.push({
      table: name,
      messageId,
      body: String(Buffer.concat(body)),
      isHeld: false,
      ...(isOfWorker && { rowOfWorker: row }),
    });
    if (!isCopy) this.#tables = new Map(this.#tables).set(name, tableOf([...rows, row], []));
  }
}
