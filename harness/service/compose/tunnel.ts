/**
 * Carries many TCP connections over one pair of streams, in both directions. One end is Idemproof, and the other end is
 * a relay container. So a stack needs no published port and no route to this machine.
 *
 * The relay container runs the compiled text of this file, so the file may import only modules of Node.js.
 */
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import type { Readable, Writable } from "node:stream";

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/**
 * A command for the relay. `listen` sends connections through the tunnel to the named route. `forward` sends them to
 * another address in the stack.
 */
export type RelayRequest =
  | { readonly do: "probe"; readonly to: Endpoint }
  | { readonly do: "listen"; readonly at: Endpoint; readonly route: string }
  | { readonly do: "forward"; readonly at: Endpoint; readonly to: Endpoint };

export const SOCKET_IN_RELAY = "/idemproof/s";

const KINDS = ["open", "data", "end", "reset", "pause", "resume", "request", "response"] as const;
type Kind = (typeof KINDS)[number];

/** A frame starts with its kind (1 byte), the id of its connection or request (4), and the length of its body (4). */
const HEAD_BYTES = 9;
/**
 * Each end sends this greeting first. Earlier bytes are ignored, because the body of the attach request can reach the
 * relay's input.
 */
const GREETING = "idemproof-tunnel\n";
const SOCKET_OPTIONS = { noDelay: true, allowHalfOpen: true };
/** The listen backlog. It is large because a burst of requests opens hundreds of connections at once. */
const BACKLOG = 4096;
const PROBE_MS = 1_000;

export class Tunnel {
  readonly #output: Writable;
  readonly #resolve: (route: string) => Endpoint | undefined;
  readonly #sockets = new Map<number, Socket>();
  readonly #requests = new Map<number, (isDone: boolean) => void>();
  readonly #isRelay: boolean;
  #nextId: number;
  #rest: Buffer = Buffer.alloc(0);
  #queued: Buffer[] = [];
  #isGreeted = false;
  #isClosed = false;

  /**
   * `resolve` returns the destination for a route that the other end requests, or undefined to refuse the connection.
   */
  constructor(input: Readable, output: Writable, isRelay: boolean, resolve: (route: string) => Endpoint | undefined) {
    this.#output = output;
    this.#resolve = resolve;
    this.#isRelay = isRelay;
    // One end uses the even ids, and the other end the odd ids.
    this.#nextId = isRelay ? 0 : 1;
    output.write(GREETING);
    input.on("data", (chunk: Buffer) => this.#read(chunk)).once("close", () => this.#close());
  }

  /** Sends each connection to `at` through the tunnel. */
  async listen(at: Endpoint, route: string): Promise<Server> {
    const server = createServer(SOCKET_OPTIONS, (socket) => {
      if (this.#isClosed) return void socket.destroy();
      const id = this.#newId();
      this.#send("open", id, Buffer.from(route));
      this.#carry(id, socket);
    });
    await once(server.listen({ ...at, backlog: BACKLOG }).unref(), "listening");
    return server;
  }

  /** Resolves to whether the relay carried out the request. */
  request(request: RelayRequest): Promise<boolean> {
    if (this.#isClosed) return Promise.resolve(false);
    const id = this.#newId();
    this.#send("request", id, Buffer.from(JSON.stringify(request)));
    return new Promise((resolve) => this.#requests.set(id, resolve));
  }

  #newId(): number {
    this.#nextId = (this.#nextId + 2) >>> 0;
    return this.#nextId;
  }

  #carry(id: number, socket: Socket): void {
    this.#sockets.set(id, socket);
    socket.on("data", (chunk: Buffer) => this.#send("data", id, chunk));
    socket.on("drain", () => this.#send("resume", id));
    socket.once("end", () => this.#send("end", id));
    // Ignore errors, because a "close" event always follows.
    socket.on("error", () => undefined);
    socket.once("close", (hadError) => {
      if (this.#sockets.delete(id) && hadError) this.#send("reset", id);
    });
  }

  /**
   * Queues a frame. All frames of one event loop turn are written at once, so that concurrent requests arrive together.
   */
  #send(kind: Kind, id: number, body: Buffer = Buffer.alloc(0)): void {
    const head = Buffer.allocUnsafe(HEAD_BYTES);
    head.writeUInt8(KINDS.indexOf(kind), 0);
    head.writeUInt32BE(id, 1);
    head.writeUInt32BE(body.length, 5);
    if (this.#queued.push(head, body) > 2) return;
    setImmediate(() => {
      if (!this.#isClosed) this.#output.write(Buffer.concat(this.#queued));
      this.#queued = [];
    });
  }

  #read(chunk: Buffer): void {
    let bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    if (!this.#isGreeted && bytes.includes(GREETING)) {
      bytes = bytes.subarray(bytes.indexOf(GREETING) + GREETING.length);
      this.#isGreeted = true;
    }
    while (this.#isGreeted && bytes.length >= HEAD_BYTES && bytes.length >= HEAD_BYTES + bytes.readUInt32BE(5)) {
      const end = HEAD_BYTES + bytes.readUInt32BE(5);
      this.#receive(KINDS[bytes.readUInt8(0)], bytes.readUInt32BE(1), bytes.subarray(HEAD_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
  }

  #receive(kind: Kind | undefined, id: number, body: Buffer): void {
    const socket = this.#sockets.get(id);
    if (kind === "data") {
      if (socket?.write(body) === false) this.#send("pause", id);
    } else if (kind === "open") {
      const to = this.#resolve(body.toString());
      if (to === undefined) this.#send("reset", id);
      else this.#carry(id, connect({ ...to, ...SOCKET_OPTIONS }));
    } else if (kind === "end") socket?.end();
    else if (kind === "pause") socket?.pause();
    else if (kind === "resume") socket?.resume();
    else if (kind === "reset" && socket !== undefined) {
      this.#sockets.delete(id);
      // A socket that is connecting or closing cannot be reset.
      if (socket.connecting || socket.writableEnded) socket.destroy();
      else socket.resetAndDestroy();
    } else if (kind === "response") {
      this.#requests.get(id)?.(body.length > 0);
      this.#requests.delete(id);
    } else if (kind === "request" && this.#isRelay) {
      const respond = (text: string) => () => this.#send("response", id, Buffer.from(text));
      this.#carryOut(JSON.parse(body.toString()) as RelayRequest).then(respond("done"), respond(""));
    }
  }

  async #carryOut(request: RelayRequest): Promise<unknown> {
    if (request.do === "listen") return this.listen(request.at, request.route);
    if (request.do === "forward") return once(forwarder(request.to).listen(request.at), "listening");
    const socket = connect(request.to).on("error", () => undefined);
    return once(socket, "connect", { signal: AbortSignal.timeout(PROBE_MS) }).finally(() => socket.destroy());
  }

  #close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) socket.destroy();
    for (const resolve of this.#requests.values()) resolve(false);
  }
}

function forwarder(to: Endpoint): Server {
  return createServer(SOCKET_OPTIONS, (from) => {
    const upstream = connect({ ...to, ...SOCKET_OPTIONS }).on("error", () => from.destroy());
    from.on("error", () => upstream.destroy());
    from.pipe(upstream).pipe(from);
  });
}

/** Runs the relay's end of the tunnel. It prefers the socket file, so that frames need not pass through the engine. */
export async function serve(): Promise<void> {
  const socket = connect(SOCKET_IN_RELAY).on("error", () => undefined);
  const [input, output] = await once(socket, "connect").then(
    () => [socket, socket] as const,
    () => [process.stdin, process.stdout] as const,
  );
  new Tunnel(input, output, true, (route) => JSON.parse(route) as Endpoint);
  input.once("close", () => process.exit(0));
}
