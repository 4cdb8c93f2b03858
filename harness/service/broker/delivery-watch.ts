/** Follows the messages that a broker delivers on one connection, until the consumer acknowledges or rejects them. */
import { remembered } from "../../core/remembered.ts";
import { FRAME, type Frame, methodFrame } from "./frames.ts";
import { acknowledgementOf, contentHeaderOf, type Envelope, type Method, methodOf } from "./methods.ts";

export interface Delivery extends Envelope {
  /** The `messageId` property, or "". */
  readonly messageId: string;
  readonly body: string;
  /** True if the proxy can withhold the message from the consumer. */
  readonly canBeKept: boolean;
}

/**
 * How a delivery ended. `returned` means that the consumer requeued the message. `lost` means that it was requeued
 * because the consumer disconnected.
 */
export type Ending = "acknowledged" | "rejected" | "returned" | "lost";

/**
 * Called before the consumer gets the message. Returns a callback for the end of the delivery, or `remove` to delete
 * the message without delivering it.
 */
export type OnDelivery = (delivery: Delivery) => ((ending: Ending) => void) | "remove";

interface Coming {
  readonly envelope: Envelope;
  readonly isAutomatic: boolean;
  readonly isAskedFor: boolean;
  readonly frames: Frame[];
  messageId: string;
  missingBytes: number;
  readonly body: Buffer[];
}

class Channel {
  /** For each consumer tag: whether the consumer uses automatic acknowledgement. */
  readonly isAutomatic = new Map<string, boolean>();
  /** The auto-acknowledge flags of `consume` and `get` requests that the broker has not answered yet. */
  readonly consuming: boolean[] = [];
  readonly getting: boolean[] = [];
  coming: Coming | null = null;
  readonly unsettled = new Map<bigint, (ending: Ending) => void>();
}

export class DeliveryWatch {
  readonly #onDelivery: OnDelivery;
  readonly #toBroker: (bytes: Buffer) => void;
  readonly #channels = new Map<number, Channel>();

  constructor(onDelivery: OnDelivery, toBroker: (bytes: Buffer) => void) {
    this.#onDelivery = onDelivery;
    this.#toBroker = toBroker;
  }

  /** Has the broker been asked to send messages on this connection? */
  get isConsuming(): boolean {
    return [...this.#channels.values()].some(({ isAutomatic }) => isAutomatic.size > 0);
  }

  /** Returns the frames that the consumer gets now. A message is passed on when it is complete. */
  fromBroker(frame: Frame): readonly Frame[] {
    const { type, channel: number, payload } = frame;
    const channel = this.#channel(number);
    if (type === FRAME.method) {
      const method = methodOf(payload);
      // Ignore `ack` and `reject` from the broker. They confirm messages that the consumer has published.
      if (method !== null && method.name !== "ack" && method.name !== "reject") this.#follow(number, channel, method);
      channel.coming?.frames.push(frame);
      return channel.coming === null ? [frame] : [];
    }
    const { coming } = channel;
    if (coming === null) return [frame];
    coming.frames.push(frame);
    if (type === FRAME.header) {
      const { bodyBytes, messageId } = contentHeaderOf(payload);
      coming.messageId = messageId;
      coming.missingBytes = bodyBytes;
    } else if (type === FRAME.body) {
      coming.body.push(payload);
      coming.missingBytes -= payload.length;
    }
    if (coming.missingBytes > 0) return [];
    channel.coming = null;
    return this.#deliver(number, channel, coming) ? coming.frames : [];
  }

  /** Reads a frame from the consumer. Call this before forwarding the frame to the broker. */
  fromConsumer({ type, channel, payload }: Frame): void {
    if (type !== FRAME.method) return;
    const method = methodOf(payload);
    if (method !== null) this.#follow(channel, this.#channel(channel), method);
  }

  /** Call this method when the connection is closed. */
  end(): void {
    for (const channel of this.#channels.values()) settle(channel, [...channel.unsettled.keys()], "lost");
    this.#channels.clear();
  }

  #channel(number: number): Channel {
    return remembered(this.#channels, number, () => new Channel());
  }

  #follow(number: number, channel: Channel, method: Method): void {
    switch (method.name) {
      case "consume":
        if (method.consumer === "") channel.consuming.push(method.isAutomatic);
        else channel.isAutomatic.set(method.consumer, method.isAutomatic);
        return;
      case "consume-ok":
        if (channel.isAutomatic.has(method.consumer)) return;
        channel.isAutomatic.set(method.consumer, channel.consuming.shift() ?? false);
        return;
      case "get":
        channel.getting.push(method.isAutomatic);
        return;
      case "get-empty":
        channel.getting.shift();
        return;
      case "deliver":
        channel.coming = comingOf(method.envelope, channel.isAutomatic.get(method.consumer) ?? false, false);
        return;
      case "get-ok":
        channel.coming = comingOf(method.envelope, channel.getting.shift() ?? false, true);
        return;
      case "ack":
        settle(channel, tagsOf(channel, method), "acknowledged");
        return;
      case "reject":
        settle(channel, tagsOf(channel, method), method.isRequeued ? "returned" : "rejected");
        return;
      case "recover":
        settle(channel, [...channel.unsettled.keys()], "returned");
        return;
      case "close-connection":
        this.end();
        return;
      case "close-channel":
        settle(channel, [...channel.unsettled.keys()], "lost");
        this.#channels.delete(number);
    }
  }

  /** Passes a complete message to `onDelivery`. Returns false if the message must not reach the consumer. */
  #deliver(number: number, channel: Channel, coming: Coming): boolean {
    const { envelope, isAutomatic, isAskedFor, messageId, body } = coming;
    const canBeKept = !isAutomatic && !isAskedFor;
    const end = this.#onDelivery({ ...envelope, messageId, body: Buffer.concat(body).toString("utf8"), canBeKept });
    if (end === "remove") {
      this.#toBroker(methodFrame(number, acknowledgementOf(envelope.tag)));
      return false;
    }
    if (isAutomatic) end("acknowledged");
    else channel.unsettled.set(envelope.tag, end);
    return true;
  }
}

function comingOf(envelope: Envelope, isAutomatic: boolean, isAskedFor: boolean): Coming {
  return { envelope, isAutomatic, isAskedFor, frames: [], messageId: "", missingBytes: 0, body: [] };
}

/**
 * The delivery tags that an acknowledgement or a rejection covers. With `isMultiple`, it covers all tags up to `tag`,
 * and 0 means all tags.
 */
function tagsOf(
  { unsettled }: Channel,
  { tag, isMultiple }: { readonly tag: bigint; readonly isMultiple: boolean },
): readonly bigint[] {
  return isMultiple ? [...unsettled.keys()].filter((one) => tag === 0n || one <= tag) : [tag];
}

function settle({ unsettled }: Channel, tags: readonly bigint[], ending: Ending): void {
  for (const tag of tags) {
    const end = unsettled.get(tag);
    unsettled.delete(tag);
    end?.(ending);
  }
}
