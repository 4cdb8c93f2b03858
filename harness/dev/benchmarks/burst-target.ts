/** The target of the burst benchmark, which runs in a process of its own. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Release } from "./segment-relay.ts";

export interface Ports {
  readonly http: number;
  readonly http2: number;
  /** The port of a relay that forwards to the HTTP/2 port and counts TCP segments. */
  readonly relay: number;
}

export interface Arrivals {
  /** The time at which each request had fully arrived, in microseconds on the server's clock. */
  readonly arrivals: readonly number[];
  /** The number of HTTP/2 requests through the relay, and of the TCP segments that ended them. */
  readonly release: Release;
}

/** A message from the target's process. */
export type BurstTargetMessage = Arrivals | { readonly ports: Ports };

export class BurstTarget implements AsyncDisposable {
  readonly ports: Ports;
  readonly #process: ReturnType<typeof fork>;

  private constructor(process: ReturnType<typeof fork>, ports: Ports) {
    this.#process = process;
    this.ports = ports;
  }

  static async start(): Promise<BurstTarget> {
    const child = fork(fileURLToPath(new URL("./burst-target-process.js", import.meta.url)));
    const [message] = (await once(child, "message")) as [BurstTargetMessage];
    if (!("ports" in message)) throw new Error("expected the ports as the first message of the service");
    return new BurstTarget(child, message.ports);
  }

  url(port: keyof Ports): URL {
    return new URL(`http://127.0.0.1:${this.ports[port]}`);
  }

  /** Returns the arrivals that the target has recorded since the last call. */
  async takeArrivals(): Promise<Arrivals> {
    this.#process.send("take arrivals");
    const [message] = (await once(this.#process, "message")) as [BurstTargetMessage];
    if ("ports" in message) throw new Error("expected arrivals, found the ports of the service again");
    return message;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const exited = once(this.#process, "exit");
    this.#process.disconnect();
    await exited;
  }
}
