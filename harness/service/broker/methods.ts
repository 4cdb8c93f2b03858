/** The AMQP 0-9-1 methods that declare a queue, or publish, deliver, acknowledge, or reject a message. All others are ignored. */

/** What the broker says about a message that it delivers. */
export interface Envelope {
  readonly tag: bigint;
  readonly isRedelivered: boolean;
  readonly routingKey: string;
}

export type Method =
  | { readonly name: "consume"; readonly consumer: string; readonly isAutomatic: boolean }
  | { readonly name: "consume-ok"; readonly consumer: string }
  | { readonly name: "deliver"; readonly consumer: string; readonly envelope: Envelope }
  | { readonly name: "get"; readonly isAutomatic: boolean }
  | { readonly name: "get-ok"; readonly envelope: Envelope }
  | { readonly name: "get-empty" }
  | { readonly name: "ack"; readonly tag: bigint; readonly isMultiple: boolean }
  | { readonly name: "reject"; readonly tag: bigint; readonly isMultiple: boolean; readonly isRequeued: boolean }
  | { readonly name: "recover" }
  | { readonly name: "close-connection" }
  | { readonly name: "close-channel" };

/**
 * Parses a method frame, or returns null for an ignored method. `isAutomatic` means that the broker treats a message as
 * acknowledged once it is sent.
 */
export function methodOf(payload: Buffer): Method | null {
  const reader = new Reader(payload);
  switch (`${reader.short()}.${reader.short()}`) {
    case "10.50":
      return { name: "close-connection" };
    case "20.40":
    case "20.41":
      return { name: "close-channel" };
    case "60.20": {
      reader.short();
      reader.text();
      return { name: "consume", consumer: reader.text(), isAutomatic: isSet(reader.byte(), 1) };
    }
    case "60.21":
      return { name: "consume-ok", consumer: reader.text() };
    case "60.60":
      return { name: "deliver", consumer: reader.text(), envelope: envelopeOf(reader) };
    case "60.70": {
      reader.short();
      reader.text();
      return { name: "get", isAutomatic: isSet(reader.byte(), 0) };
    }
    case "60.71":
      return { name: "get-ok", envelope: envelopeOf(reader) };
    case "60.72":
      return { name: "get-empty" };
    case "60.80":
      return { name: "ack", tag: reader.long(), isMultiple: isSet(reader.byte(), 0) };
    case "60.90":
      return { name: "reject", tag: reader.long(), isMultiple: false, isRequeued: isSet(reader.byte(), 0) };
    case "60.100":
    case "60.110":
      return { name: "recover" };
    case "60.120": {
      const tag = reader.long();
      const bits = reader.byte();
      return { name: "reject", tag, isMultiple: isSet(bits, 0), isRequeued: isSet(bits, 1) };
    }
    default:
      return null;
  }
}

/** Where a message goes. For the default exchange, whose name is empty, the routing key is a queue name. */
export interface Destination {
  readonly exchange: string;
  readonly key: string;
  /** True for `basic.publish`, and false for `queue.declare`. */
  readonly isPublished: boolean;
}

export function destinationOf(payload: Buffer): Destination | null {
  const reader = new Reader(payload);
  const method = `${reader.short()}.${reader.short()}`;
  const isPublished = method === "60.40";
  if (!isPublished && method !== "50.10") return null;
  reader.short();
  return { exchange: isPublished ? reader.text() : "", key: reader.text(), isPublished };
}

/** Encodes a `basic.ack`, which makes the broker delete the message. */
export function acknowledgementOf(tag: bigint): Buffer {
  const payload = Buffer.alloc(13);
  payload.writeUInt16BE(60, 0);
  payload.writeUInt16BE(80, 2);
  payload.writeBigUInt64BE(tag, 4);
  return payload;
}

function envelopeOf(reader: Reader): Envelope {
  const tag = reader.long();
  const isRedelivered = isSet(reader.byte(), 0);
  reader.text();
  return { tag, isRedelivered, routingKey: reader.text() };
}

export interface ContentHeader {
  readonly bodyBytes: number;
  readonly messageId: string;
  readonly expires: boolean;
}

/** The message properties, in protocol order. The highest bit of the flags stands for the first property. */
const PROPERTIES = [
  "content-type",
  "content-encoding",
  "headers",
  "delivery-mode",
  "priority",
  "correlation-id",
  "reply-to",
  "expiration",
  "message-id",
] as const;
const HIGHEST_BIT = 15;

export function contentHeaderOf(payload: Buffer): ContentHeader {
  const reader = new Reader(payload);
  reader.short();
  reader.short();
  const bodyBytes = Number(reader.long());
  const flags = reader.short();
  let messageId = "";
  for (const [index, property] of PROPERTIES.entries()) {
    if (!isSet(flags, HIGHEST_BIT - index)) continue;
    if (property === "headers") reader.skipTable();
    else if (property === "delivery-mode" || property === "priority") reader.byte();
    else {
      const text = reader.text();
      if (property === "message-id") messageId = text;
    }
  }
  return { bodyBytes, messageId, expires: isSet(flags, HIGHEST_BIT - PROPERTIES.indexOf("expiration")) };
}

function isSet(bits: number, bit: number): boolean {
  return (bits & (1 << bit)) !== 0;
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  byte(): number {
    this.#at += 1;
    return this.#bytes.readUInt8(this.#at - 1);
  }

  short(): number {
    this.#at += 2;
    return this.#bytes.readUInt16BE(this.#at - 2);
  }

  long(): bigint {
    this.#at += 8;
    return this.#bytes.readBigUInt64BE(this.#at - 8);
  }

  text(): string {
    const length = this.byte();
    this.#at += length;
    return this.#bytes.toString("utf8", this.#at - length, this.#at);
  }

  skipTable(): void {
    this.#at += 4 + this.#bytes.readUInt32BE(this.#at);
  }
}
