/**
 * A TCP proxy in front of the first replica that can reset a connection to lose the response. It replaces Toxiproxy for
 * journeys, which need only this network fault.
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { hostOf } from "../../core/host.ts";
import type { RunningTarget } from "../running-target.ts";

export class ResetLink implements AsyncDisposable {
  readonly #replica: URL;
  readonly #server = createServer({ noDelay: true }, (client) => this.#relay(client));
  readonly #clients = new Set<Socket>();
  #isResetting = false;

  constructor(replica: URL) {
    this.#replica = replica;
  }

  /**
   * Starts the proxy and adds it to the target. `running.links` is not changed, so that no other network fault is
   * planned.
   */
  async addTo(running: RunningTarget): Promise<RunningTarget> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const port = String((this.#server.address() as AddressInfo).port);
    const refuse = () => Promise.reject(new Error("this network fault needs Toxiproxy"));
    const link: RunningTarget["controls"]["link"] = (name, replica) =>
      name !== "client" || replica !== 0
        ? null
        : {
            add: (toxic) =>
              toxic.toxic === "reset-peer" && toxic.direction === "downstream" ? this.#reset() : refuse(),
            cut: refuse,
            hasCarried: () => true,
          };
    const url = Object.assign(new URL(this.#replica), { hostname: "127.0.0.1", port });
    return { ...running, clientLinks: [url], controls: { ...running.controls, link } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) client.destroy();
    await once(this.#server.close(), "close");
  }

  async #reset(): Promise<() => Promise<void>> {
    this.#isResetting = true;
    return async () => {
      this.#isResetting = false;
    };
  }

  #relay(client: Socket): void {
    const replica = connect({ host: hostOf(this.#replica), port: Number(this.#replica.port), noDelay: true });
    this.#clients.add(client);
    client.on("error", () => undefined).pipe(replica);
    client.on("close", () => {
      this.#clients.delete(client);
      replica.destroy();
    });
    replica.on("error", () => undefined).on("close", () => client.end());
    replica.on("data", (bytes) => (this.#isResetting ? client.resetAndDestroy() : client.write(bytes)));
  }
}
