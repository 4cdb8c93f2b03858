/**
 * Follows a Redis server as a replica does (Redis documentation, "Replication"). The stream has only the commands that
 * changed something. A script appears as its writes, between MULTI and EXEC.
 *
 * It has its own socket, because `@redis/client` expects one reply to each command, and PSYNC gets an endless stream.
 */
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { socketOptionsOf } from "./connection.ts";
import { encoded, loginOf, RespReader, wordsOf } from "./resp.ts";

export type Words = readonly string[];

export interface Transaction {
  /** The replication offset at the end of the transaction. */
  readonly offset: number;
  readonly arrivedMs: number;
  readonly commands: readonly Words[];
}

/**
 * The interval between acknowledgements. Redis starts the stream only after the first, and drops a replica that is
 * silent for a minute.
 */
const ACKNOWLEDGE_MS = 1_000;
const FIRST_ACKNOWLEDGE_MS = 10;
/**
 * Matches the reply to PSYNC and the header of the initial snapshot. Redis may send empty lines as keep-alives before
 * each.
 */
const HEAD = /^\n*\+FULLRESYNC (\w+) (\d+)\r\n\n*\$(?:EOF:(.{40})|(\d+))\r\n/s;
const REFUSAL = /^\n*-(.*)\r\n/;
/** With the capability `eof`, the server need not write its copy of the keys to disk. */
const HANDSHAKE = [
  ["REPLCONF", "capa", "eof"],
  ["PSYNC", "?", "-1"],
];

export class Replication implements Disposable {
  /** The replication id, which changes after a restart or a failover. Empty until the stream begins. */
  id = "";
  /** Everything up to this offset has arrived. */
  reached = 0;
  failure: Error | null = null;
  /** Called when transactions may have arrived. */
  onArrival: (() => void) | null = null;
  readonly #socket: Socket;
  readonly #commands = new RespReader();
  #transactions: Transaction[] = [];
  /** The commands since MULTI. */
  #open: Words[] | null = null;
  /** Consumes the data before the stream, and returns the bytes after it. Null once the stream has begun. */
  #skip: ((bytes: Buffer) => Buffer | null) | null;
  #isFlowing = false;
  #timer: NodeJS.Timeout | undefined;

  /** If the server cannot be reached, or refuses, `failure` says why. */
  constructor(url: string) {
    const options = socketOptionsOf(url);
    const socket = (options.tls ? connectTls(options) : connect(options)).setNoDelay(true);
    this.#socket = socket;
    this.#skip = this.#headReader([...loginOf(url), ...HANDSHAKE]);
    socket.on("data", (bytes: Buffer) => this.#receive(bytes));
    socket.on("error", (error) => this.#fail(error));
    socket.on("close", () => this.#fail(new Error("Redis ended the replication")));
  }

  /** Removes and returns the transactions that have arrived since the last call. */
  take(): readonly Transaction[] {
    const taken = this.#transactions;
    this.#transactions = [];
    return taken;
  }

  #receive(bytes: Buffer): void {
    const rest = this.#skip === null ? bytes : this.#skip(bytes);
    if (rest === null) return;
    if (this.#skip !== null) this.#acknowledge();
    this.#skip = null;
    const arrivedMs = Date.now();
    for (const command of this.#commands.read(rest)) {
      this.#isFlowing = true;
      this.reached += command.length;
      const words = wordsOf(command);
      const name = words[0]?.toLowerCase();
      if (name === "multi") this.#open = [];
      else if (name !== "exec" && this.#open !== null) this.#open.push(words);
      else {
        this.#transactions.push({ offset: this.reached, arrivedMs, commands: this.#open ?? [words] });
        this.#open = null;
      }
    }
    this.onArrival?.();
  }

  /** Sends the commands in turn, because Redis refuses PSYNC while it owes a reply. */
  #headReader([command = [], ...later]: readonly Words[]): (bytes: Buffer) => Buffer | null {
    this.#socket.write(encoded(command));
    let text = "";
    return (bytes) => {
      text += bytes.toString("latin1");
      if (text === "+OK\r\n") this.#skip = this.#headReader(later);
      const [, refusal] = REFUSAL.exec(text) ?? [];
      if (refusal !== undefined) this.#socket.destroy(new Error(refusal));
      const [head, id = "", offset, end, length] = HEAD.exec(text) ?? [];
      if (head === undefined) return null;
      [this.id, this.reached] = [id, Number(offset)];
      this.#skip = end === undefined ? skipperOfLength(Number(length)) : skipperUntil(end);
      return this.#skip(Buffer.from(text.slice(head.length), "latin1"));
    };
  }

  /** Acknowledges repeatedly, because older servers ignore an acknowledgement until they notice the end of the copy. */
  #acknowledge(tries = 0): void {
    this.#socket.write(encoded(["REPLCONF", "ACK", String(this.reached)]));
    const pauseMs = this.#isFlowing ? ACKNOWLEDGE_MS : Math.min(ACKNOWLEDGE_MS, FIRST_ACKNOWLEDGE_MS * 1.5 ** tries);
    this.#timer = setTimeout(() => this.#acknowledge(tries + 1), pauseMs).unref();
  }

  #fail(error: Error): void {
    this.failure ??= error;
    clearTimeout(this.#timer);
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}

function skipperOfLength(length: number): (bytes: Buffer) => Buffer | null {
  let left = length;
  return (bytes) => {
    left -= bytes.length;
    return left > 0 ? null : bytes.subarray(bytes.length + left);
  };
}

function skipperUntil(end: string): (bytes: Buffer) => Buffer | null {
  let tail: Buffer = Buffer.alloc(0);
  return (bytes) => {
    const all = Buffer.concat([tail, bytes]);
    const at = all.indexOf(end, 0, "latin1");
    tail = all.subarray(-end.length);
    return at < 0 ? null : all.subarray(at + end.length);
  };
}
