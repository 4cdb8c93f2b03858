/** Publishes messages to the queues of a broker. */
import type { ChannelModel, ConfirmChannel, Message } from "amqplib";
import { messageOf } from "../../core/fail.ts";
import type { Headers } from "../../model/target/operation.ts";

export interface Published {
  readonly queue: string;
  /** `message-id`, `content-type`, and `timestamp` become properties of the message. */
  readonly headers: Headers;
  readonly body: string;
}

/** The AMQP error codes for a queue that does not exist or is exclusive to another connection. */
const OUT_OF_REACH = [404, 405];

export class Publisher implements AsyncDisposable {
  readonly #connection: ChannelModel;
  readonly #channel: ConfirmChannel;
  /** Bodies that the broker sent back, because it has no such queue. It confirms them anyway, a moment later. */
  readonly #returned: string[] = [];
  /** The error message once the connection or the channel has failed, or null while publishing works. */
  #lost: string | null = null;

  private constructor(connection: ChannelModel, channel: ConfirmChannel) {
    this.#connection = connection;
    this.#channel = channel;
    const lose = (error?: Error): void => {
      this.#lost ??= error === undefined ? "the connection to the broker is closed" : messageOf(error);
    };
    connection.on("error", lose);
    connection.on("close", lose);
    channel.on("error", lose);
    channel.on("return", ({ content }: Message) => this.#returned.push(content.toString("utf8")));
  }

  static async open(url: string): Promise<Publisher> {
    const { connect } = await import("amqplib");
    // Without `noDelay`, TCP holds a message until the previous one is acknowledged, so a burst would not arrive
    // together.
    const connection = await connect(url, { noDelay: true });
    return new Publisher(connection, await connection.createConfirmChannel());
  }

  /** `onRefused` is called with a reason if the message did not get into the queue. */
  publish({ queue, headers, body }: Published, onRefused: (reason: string) => void): void {
    if (this.#lost !== null) {
      onRefused(this.#lost);
      return;
    }
    const { "message-id": messageId, "content-type": contentType, timestamp, ...others } = headers;
    const properties = {
      ...(messageId === undefined ? {} : { messageId }),
      ...(contentType === undefined ? {} : { contentType }),
      ...(timestamp === undefined ? {} : { timestamp: Number(timestamp) }),
      headers: others,
      persistent: true,
      mandatory: true,
    };
    this.#channel.sendToQueue(queue, Buffer.from(body), properties, (error: unknown) => {
      const index = this.#returned.indexOf(body);
      if (index >= 0) {
        this.#returned.splice(index, 1);
        onRefused(`the broker has no queue ${queue}`);
      }
      if (error) onRefused(`the broker did not take the message: ${messageOf(error)}`);
    });
  }

  /**
   * Removes the messages that wait in a queue. Uses a separate channel, because the broker closes a channel after an
   * error.
   */
  async purge(queue: string): Promise<void> {
    const channel = await this.#connection.createChannel();
    // Ignore the event, because `purgeQueue` rejects with the same error.
    channel.on("error", () => undefined);
    try {
      await channel.purgeQueue(queue);
      await channel.close();
    } catch (error) {
      if (!OUT_OF_REACH.includes(Object(error).code)) throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Ignore errors, because the broker may already have stopped.
    await this.#connection.close().catch(() => undefined);
  }
}
