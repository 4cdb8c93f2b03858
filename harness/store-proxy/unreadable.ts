/** What a proxy does with a message that is too long to read, or that breaks its protocol. */
import { warn } from "../core/warning.ts";

/** A longer text is passed on whole, but only this much of it is decoded. A statement of this size may do anything. */
export const READ_BYTES_MAX = 32 * 1024 * 1024;

const warned = new Set<string>();

export function readText(bytes: Buffer, encoding: "utf8" | "latin1" = "utf8"): string {
  return bytes.toString(encoding, 0, READ_BYTES_MAX);
}

/**
 * Readers throw a `RangeError` at a malformed message, as `Buffer` does. The next message cannot be found then, so the
 * connection is closed, as a server would close it. Any other error is a bug.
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
