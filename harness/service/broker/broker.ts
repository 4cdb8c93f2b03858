/**
 * The broker as Idemproof uses it: it publishes messages, and sees each delivery of them to a replica. A message that
 * the broker delivers again is the same message, with the same id and body.
 */

import { hostOf } from "../../core/host.ts";
import { type Exchange, type ExchangeOptions, exchangeOf } from "../../http/burst/exchange.ts";
import { Settlement } from "../../http/burst/settlement.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import type { Delivery, OnDelivery } from "./delivery-watch.ts";
import { Listener } from "./listener.ts";
import { Copy, type OnSeen, PublishedMessage } from "./published-message.ts";
import { Publisher } from "./publisher.ts";
import { VARIABLE } from "./rabbitmq.ts";
import { SentMessages } from "./sent-messages.ts";

const DEFAULT_PORT = 5672;

export class Broker implements AsyncDisposable {
  readonly url: string;
  readonly #publisher: Publisher;
  readonly #sent = new SentMessages((queue) => this.#publisher.purge(queue));
  /** The published messages, by id and body, and then by queue. Two queues can get the same message. */
  readonly #messages = new Map<string, Map<string, PublishedMessage>>();
  /** When the most recent delivery ended. */
  #progressAt = 0;
  readonly #ofWorkers: Listener[] = [];
  #listeners: readonly Listener[] = [];

  private constructor(url: string, publisher: Publisher) {
    this.url = url;
    this.#publisher = publisher;
  }

  /** Connects to the broker, and opens one proxy (`Listener`) in front of it for each replica. */
  static async open(url: string, replicas: number): Promise<Broker> {
    const broker = new Broker(url, await Publisher.open(url));
    broker.#listeners = await Promise.all(
      Array.from({ length: replicas }, (_, replica) =>
        broker.#listen((delivery) => broker.#deliver(delivery, replica), false),
      ),
    );
    return broker;
  }

  /** The URL by which a replica reaches the broker. */
  urlOf(replica: number): string {
    const url = new URL(this.url);
    const listener = this.#listeners[replica];
    if (listener !== undefined) url.host = `127.0.0.1:${listener.port}`;
    return url.href;
  }

  /**
   * Opens a proxy for a worker, and returns its URL. The proxy records which queues to drain when a checkpoint is
   * restored.
   */
  async openForWorker(): Promise<string> {
    if (!this.url.startsWith("amqp:")) return this.url;
    const listener = await this.#listen((delivery) => this.#sent.delivered(delivery), true);
    this.#ofWorkers.push(listener);
    return Object.assign(new URL(this.url), { host: `127.0.0.1:${listener.port}` }).href;
  }

  /** The broker's state for checkpoints. If the queues must not be drained, returns the reason and the fix instead. */
  restorable(): SentMessages | string {
    if (this.url !== process.env[VARIABLE]) return this.#sent;
    return `the broker in ${VARIABLE} may hold other messages: unset the variable, so that the run starts its own`;
  }

  isConsuming(replica: number): boolean {
    return this.#listeners[replica]?.isConsuming ?? false;
  }

  /**
   * Prepares a message, which is published when the exchange is released. The broker redelivers it until a replica
   * acknowledges or rejects it, and that is the outcome. `onSeen` is called for every delivery, even after the outcome.
   * If `replica` is null, the broker chooses one.
   */
  exchange(request: HttpRequest, replica: number | null, { timeoutMs }: ExchangeOptions, onSeen: OnSeen): Exchange {
    const { path: queue, body, headers } = request;
    const settlement = new Settlement(() => undefined);
    const publish = (): void =>
      this.#publisher.publish({ queue, headers, body }, (reason) => settlement.settle({ kind: "refused", reason }));
    const sendRest = (): void => {
      const copy = new Copy(settlement, onSeen, replica, publish);
      const name = nameOf(headers["message-id"] ?? "", body);
      const byQueue = this.#messages.get(name) ?? new Map<string, PublishedMessage>();
      const message = byQueue.get(queue) ?? new PublishedMessage(copy);
      message.add(copy);
      this.#messages.set(name, byQueue.set(queue, message));
      void settlement.outcome.then((outcome) => {
        copy.isWithdrawn = outcome.kind === "indeterminate" && outcome.reason === "aborted";
      });
      publish();
    };
    const startTimeout = (): void => this.#startTimeout(settlement, timeoutMs);
    return {
      ...exchangeOf(settlement, { timeoutMs }, { atBarrier: Promise.resolve(), wake: () => undefined, sendRest }),
      startTimeout,
      release: () => {
        sendRest();
        startTimeout();
      },
    };
  }

  /** Stops tracking a message. Without this, a load would keep all its messages in memory. */
  forget({ headers, body }: HttpRequest): void {
    this.#messages.delete(nameOf(headers["message-id"] ?? "", body));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#publisher[Symbol.asyncDispose]();
    await Promise.all([...this.#listeners, ...this.#ofWorkers].map((listener) => listener[Symbol.asyncDispose]()));
  }

  #listen(onDelivery: OnDelivery, isWorker: boolean): Promise<Listener> {
    const place = new URL(this.url);
    const address = { host: hostOf(place), port: Number(place.port || DEFAULT_PORT) };
    return Listener.open(address, onDelivery, () => this.#sent.follower(isWorker));
  }

  /**
   * Times out only when no consumer has finished any message for `timeoutMs`, because a message may be queued behind
   * others.
   */
  #startTimeout(settlement: Settlement, timeoutMs: number): void {
    const from = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const look = (): void => {
      const leftMs = Math.max(from, this.#progressAt) + timeoutMs - performance.now();
      if (leftMs <= 0) settlement.settle({ kind: "indeterminate", reason: "timeout" });
      else timer = setTimeout(look, leftMs);
    };
    look();
    void settlement.outcome.then(() => clearTimeout(timer));
  }

  #deliver(delivery: Delivery, replica: number): ReturnType<OnDelivery> {
    const byQueue = this.#messages.get(nameOf(delivery.messageId, delivery.body));
    // Fall back to the first queue, because a message that returns from a retry queue may have another routing key.
    const message = byQueue?.get(delivery.routingKey) ?? byQueue?.values().next().value;
    // Idemproof did not publish this message. Other publishers may use the queue too.
    if (message === undefined) return this.#sent.delivered(delivery);
    return message.deliver(replica, delivery, () => {
      this.#progressAt = performance.now();
    });
  }
}

/**
 * Identifies a message by both id and body. The id may be only in the body, and copies with one id may have different
 * bodies.
 */
function nameOf(messageId: string, body: string): string {
  return `${messageId}\n${body}`;
}
