/**
 * The HTTP/2 connections of a burst. Each replica has one, or as many as its limit for simultaneous requests requires.
 */
import { remembered } from "../../core/remembered.ts";
import { Http2Connection } from "./http2-exchange.ts";
import { urlOf } from "./replica-url.ts";

/** The timeout for the HTTP/2 settings, which a target sends first. */
const SETTINGS_MS = 1_000;

interface Connected {
  readonly all: Http2Connection[];
  streamsMax: number;
}

export class Http2Connections implements Disposable {
  readonly #urls: readonly URL[];
  readonly #open = new Map<string, Connected>();

  constructor(urls: readonly URL[]) {
    this.#urls = urls;
  }

  /** Connects to the replicas and learns how many requests each of them takes on one connection. */
  async connect(replicas: readonly number[]): Promise<void> {
    for (const replica of replicas) this.#to(replica);
    await Promise.all(
      [...this.#open.values()].map(async (connected) => {
        const [first] = connected.all;
        connected.streamsMax = Math.max(1, (await first?.streamsMax(SETTINGS_MS)) ?? Infinity);
        // Drop a failed connection. The requests then reconnect, and their outcomes show how the target fails.
        if (first?.hasEnded) connected.all.length = 0;
      }),
    );
  }

  /** Returns a connection to the replica with a free stream, and opens a new one if all are full. */
  to(replica: number): Http2Connection {
    const { all, streamsMax } = this.#to(replica);
    const free = all.find(({ streams }) => streams < streamsMax);
    if (free !== undefined) return free;
    const connection = new Http2Connection(urlOf(this.#urls, replica));
    all.push(connection);
    return connection;
  }

  #to(replica: number): Connected {
    const url = urlOf(this.#urls, replica);
    return remembered(this.#open, url.href, () => ({ all: [new Http2Connection(url)], streamsMax: Infinity }));
  }

  /** Resolves when everything that was written has reached the replicas, or their connections have failed. */
  async settle(): Promise<void> {
    await Promise.all(this.#all().map((connection) => connection.settle()));
  }

  [Symbol.dispose](): void {
    for (const connection of this.#all()) connection[Symbol.dispose]();
  }

  #all(): readonly Http2Connection[] {
    return [...this.#open.values()].flatMap(({ all }) => all);
  }
}
