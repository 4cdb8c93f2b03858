/**
 * A TCP server that sends exactly the bytes that a test gives it, even invalid HTTP. It records what it received, and
 * tracks the open connections.
 */
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

export interface RawConnection {
  readonly socket: Socket;
  readonly received: () => Buffer;
}

/** Called whenever data arrives. */
type OnData = (connection: RawConnection, piece: Buffer) => void;

export class RawServer implements AsyncDisposable {
  readonly connections: RawConnection[] = [];
  /** The number of open sockets in this process when the server started. Earlier tests may have left sockets open. */
  readonly socketsBefore = countOf("TCPSocketWrap");
  readonly #server: Server;
  readonly #open = new Set<Socket>();

  private constructor(onData: OnData) {
    // Allow half-open connections, as real servers do, so that a client still gets a response after it has closed its
    // side.
    this.#server = createServer({ allowHalfOpen: true }, (socket) => this.#accept(socket, onData));
  }

  static async start(onData: OnData = () => undefined, host = "127.0.0.1"): Promise<RawServer> {
    const server = new RawServer(onData);
    server.#server.listen(0, host);
    await once(server.#server, "listening");
    return server;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get url(): URL {
    return new URL(`http://127.0.0.1:${this.port}`);
  }

  get openConnections(): number {
    return this.#open.size;
  }

  /** What the first connection received. */
  get received(): string {
    return this.connections[0]?.received().toString("latin1") ?? "";
  }

  #accept(socket: Socket, onData: OnData): void {
    const pieces: Buffer[] = [];
    const connection = { socket, received: () => Buffer.concat(pieces) };
    this.connections.push(connection);
    this.#open.add(socket);
    socket.setNoDelay(true);
    socket.on("data", (piece) => {
      pieces.push(piece);
      onData(connection, piece);
    });
    socket.on("end", () => socket.end());
    socket.on("error", () => undefined);
    socket.on("close", () => this.#open.delete(socket));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#open) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}

/** Waits until a condition is true. After the time limit, the test fails with the name of the condition. */
export async function until(name: string, condition: () => boolean, withinMs = 30_000): Promise<void> {
  const end = performance.now() + withinMs;
  while (!condition()) {
    if (performance.now() > end) throw new Error(`not within ${withinMs} ms: ${name}`);
    await sleep(2);
  }
}

/** Waits until both ends of every connection are closed. */
export async function untilNothingIsOpen(server: RawServer, ...others: readonly RawServer[]): Promise<void> {
  await until("all connections are closed", () => {
    const isClosed = [server, ...others].every(({ openConnections }) => openConnections === 0);
    return isClosed && countOf("TCPSocketWrap") <= server.socketsBefore;
  });
}

/** Counts the active resources of this type that keep the process alive. */
export function countOf(resource: "TCPSocketWrap" | "Timeout"): number {
  return process.getActiveResourcesInfo().filter((name) => name === resource).length;
}

/** Has the whole request arrived? It must have a Content-Length, or no body. */
export function isWhole(request: Buffer): boolean {
  const end = request.indexOf("\r\n\r\n");
  if (end === -1) return false;
  const headers = request.subarray(0, end).toString("latin1");
  const length = Number(/\r\ncontent-length: (\d+)/i.exec(headers)?.[1] ?? 0);
  return request.length >= end + 4 + length;
}
