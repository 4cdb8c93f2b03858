/** Opens the sockets of a sender and writes to them. The closed loop of a load leaves the writing to autocannon. */
import type { Socket } from "node:net";
import { connectTo } from "../../http/burst/connection.ts";
import { READ_BYTES } from "./response-parser.ts";

export interface Sockets {
  /** `read` gets the first `bytes` of a buffer, at most `READ_BYTES`. It returns false when it has closed the socket. */
  open(base: URL, read: (bytes: number, buffer: Buffer) => boolean): Socket;
  /** A string is written as latin1. */
  write(socket: Socket, request: string | Buffer): void;
}

/** All connections read into this buffer, one after another. */
const buffer = Buffer.allocUnsafeSlow(READ_BYTES);

export const OWN_SOCKETS: Sockets = {
  open: (base, read) => connectTo(base, { buffer, callback: (bytes) => read(bytes, buffer) }),
  write: (socket, request) => void socket.write(request, "latin1"),
};
