/** Packets of MySQL and MariaDB: three bytes of length, one of sequence, and the payload. */
import { ByteQueue } from "../../../core/byte-queue.ts";

export interface Packet {
  /** The whole packet, including its header and its continuation packets. */
  readonly bytes: Buffer;
  /** Shares memory with `bytes`, unless the packet has continuation packets. */
  readonly payload: Buffer;
  /** The sequence number. It is 0 when a client begins a command. */
  readonly sequence: number;
}

const HEADER_BYTES = 4;
/** A packet with a payload of this size is continued by the next one. */
export const FULL_BYTES = 0xff_ffff;

/** Cuts a stream into packets. */
export class PacketReader {
  readonly #waiting = new ByteQueue();
  #parts: Buffer[] = [];

  *read(bytes: Buffer): Iterable<Packet> {
    this.#waiting.push(bytes);
    for (;;) {
      const length = this.#waiting.peek(HEADER_BYTES)?.readUIntLE(0, 3);
      const part = length === undefined ? null : this.#waiting.take(HEADER_BYTES + length);
      if (part === null) return;
      this.#parts.push(part);
      if (length === FULL_BYTES) continue;
      const parts = this.#parts.splice(0);
      const whole = joined(parts);
      yield { bytes: whole, payload: joined(parts.map((one) => one.subarray(HEADER_BYTES))), sequence: whole[3] ?? 0 };
    }
  }
}

function joined(parts: readonly Buffer[]): Buffer {
  return parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
}

/** Renumbers the packet and its continuation packets, starting after `last`. Returns the last number used. */
export function renumber({ bytes }: Packet, last: number): number {
  let sequence = last;
  for (let at = 0; at < bytes.length; at += HEADER_BYTES + FULL_BYTES) {
    sequence = (sequence + 1) % 256;
    bytes[at + 3] = sequence;
  }
  return sequence;
}

export function packet(sequence: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUIntLE(payload.length, 0, 3);
  header[3] = sequence;
  return Buffer.concat([header, payload]);
}

export function queryPacket(sql: string): Buffer {
  return packet(0, Buffer.from(`\u0003${sql}`));
}

export function errorPacket(code: number, message: string, sqlState = "HY000"): Buffer {
  const head = Buffer.from([0xff, code & 0xff, code >> 8]);
  return packet(1, Buffer.concat([head, Buffer.from(`#${sqlState}${message}`)]));
}

/**
 * The capability flags to remove from the server's greeting: TLS, compression, and response formats that the proxy
 * cannot parse.
 */
const OFFERS = { low: 0x0820, high: 0x0900 };
/** The offsets of the capability flags in the greeting, counted from the zero byte after the version string. */
const PLACES = { low: 14, high: 19, mariadb: 28 };

/** Removes the capabilities that the proxy cannot read from the server's greeting, so that clients do not use them. */
export function plainGreeting({ bytes }: Packet): Buffer {
  const greeting = Buffer.from(bytes);
  const end = greeting.indexOf(0, HEADER_BYTES + 1);
  if (end < 0 || greeting.length < end + PLACES.mariadb + 4) return greeting;
  greeting.writeUInt16LE(greeting.readUInt16LE(end + PLACES.low) & ~OFFERS.low, end + PLACES.low);
  greeting.writeUInt16LE(greeting.readUInt16LE(end + PLACES.high) & ~OFFERS.high, end + PLACES.high);
  // Clear MariaDB's extended capability flags. In MySQL these bytes are already zero.
  greeting.fill(0, end + PLACES.mariadb, end + PLACES.mariadb + 4);
  return greeting;
}

/** Reads a length-encoded integer of one to nine bytes. Returns its value and the offset of the next field. */
export function lengthAt(payload: Buffer, at: number): { readonly value: number; readonly next: number } {
  const first = payload[at] ?? 0;
  if (first < 0xfb) return { value: first, next: at + 1 };
  const bytes = first === 0xfc ? 2 : first === 0xfd ? 3 : 6;
  return { value: payload.readUIntLE(at + 1, bytes), next: at + 1 + (first === 0xfe ? 8 : bytes) };
}

/** In a login packet: the flag that says that a database is named, and the offset of the user name. */
const LOGIN = { withDatabase: 0x8, userAt: 32 };

/** Reads the database name, which follows the user name and the authentication data. */
export function databaseInLogin(payload: Buffer): string | undefined {
  if (((payload[0] ?? 0) & LOGIN.withDatabase) === 0 || payload.length <= LOGIN.userAt) return undefined;
  const proofAt = payload.indexOf(0, LOGIN.userAt) + 1;
  return payload.toString("utf8", proofAt + 1 + (payload[proofAt] ?? 0)).split("\0")[0];
}
