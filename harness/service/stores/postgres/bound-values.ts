/** The values of a Bind message as text, so that a key or an id can be found however the driver encodes it. */
import { withUuidDashes } from "../../../model/text/ids.ts";
import { readText } from "../../store-proxy/unreadable.ts";

const BINARY = 1;
const UUID_BYTES = 16;
/**
 * The longest binary value that is also shown as hex. SHA-512 is the longest hash of an idempotency key that is
 * searched for.
 */
const HASH_BYTES_MAX = 64;

/** `body` is the part after the portal and statement names. A truncated message is left for the server to report. */
export function boundValues(body: Buffer): readonly string[] {
  const int16 = (at: number): number => (at + 2 <= body.length ? body.readUInt16BE(at) : 0);
  const formats = int16(0);
  const count = int16(2 + 2 * formats);
  const values: string[] = [];
  for (let at = 4 + 2 * formats; values.length < count && at + 4 <= body.length; ) {
    const length = body.readInt32BE(at);
    const bytes = body.subarray(at + 4, at + 4 + Math.max(0, length));
    // If the message has only one format code, it applies to all values.
    const isBinary = formats > 0 && int16(formats === 1 ? 2 : 2 + 2 * values.length) === BINARY;
    values.push(length < 0 ? "null" : [readText(bytes, "latin1"), ...(isBinary ? readingsOf(bytes) : [])].join(" "));
    at += 4 + bytes.length;
  }
  return values;
}

/**
 * The possible text forms of a binary value. Its type is guessed from its length, because a Bind message has no types.
 */
function readingsOf(bytes: Buffer): readonly string[] {
  if (bytes.length === 2 || bytes.length === 4) return [String(bytes.readIntBE(0, bytes.length))];
  if (bytes.length === 8) return [String(bytes.readBigInt64BE())];
  if (bytes.length < UUID_BYTES || bytes.length > HASH_BYTES_MAX) return [];
  const hex = bytes.toString("hex");
  return bytes.length === UUID_BYTES ? [hex, withUuidDashes(hex)] : [hex];
}
