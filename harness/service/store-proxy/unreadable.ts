/** What a proxy does with a message that is too long to read, or that breaks its protocol. */
import { warn } from "../../core/warning.ts";

/**
 * The most bytes of a text to decode. A longer statement is still forwarded in full, and its effect counts as unknown.
 */
export const READ_BYTES_MAX = 32 * 1024 * 1024;

const warned = new Set<string>();

export function readText(bytes: Buffer, encoding: "utf8" | "latin1" = "utf8"): string {
  return bytes.toString(encoding, 0, READ_BYTES_MAX);
}

/**
 * Runs the parser `read`, and closes the connection if it throws a `RangeError`, which signals a malformed message. A
 * real server also closes it, because the next message cannot be located. Any other error is a bug and is rethrown.
 */
export function readOrClose(server: string, read: () => void, close: () => void): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    close();
    if (warned.has(server)) return;
    warned.add(server);
    const found = `a connection to ${server} carried a message that Idemproof cannot read (${error.message})`;
    warn(`${found}. It was closed, and the message was not judged. Check that the client uses no TLS there`);
  }
}
