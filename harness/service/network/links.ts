/**
 * Manages links, which are network paths through Toxiproxy: from the client to each replica, and from each replica to
 * its database and the payment mock. Each replica has separate links, so a fault affects only one replica.
 */

import { settleAll } from "../../core/settle-all.ts";
import type { FaultyLink } from "../../model/run/controls.ts";
import type { LinkName } from "../../model/run/fault.ts";
import type { Link, Toxiproxy } from "../toxiproxy/client.ts";
import type { Address } from "./address.ts";
import { LinkRelay } from "./link-relay.ts";

interface Opened {
  readonly link: Link;
  /** Null if the link's connections are not counted by a relay. */
  readonly relay: LinkRelay | null;
}

/** A temporary link that connects directly to the server until Toxiproxy is available. */
interface DirectLink {
  readonly name: LinkName;
  readonly replica: number;
  readonly address: Address;
  readonly relay: LinkRelay;
}

type Entrance = Pick<Link, "host" | "port">;

export class Links implements AsyncDisposable {
  #toxiproxy: Toxiproxy | null;
  readonly #links = new Map<string, Opened>();
  readonly #directLinks = new Map<string, DirectLink>();

  /** Pass null if Toxiproxy is added later with `attach`. */
  constructor(toxiproxy: Toxiproxy | null) {
    this.#toxiproxy = toxiproxy;
  }

  /** Reroutes the links that replicas already use through a Toxiproxy on this machine. */
  async attach(toxiproxy: Toxiproxy): Promise<void> {
    this.#toxiproxy = toxiproxy;
    for (const { name, replica, address, relay } of this.#directLinks.values()) {
      const exit = await LinkRelay.open(address);
      const { host, port } = await this.#open(name, replica, entranceOf(exit), exit);
      await relay.leadThrough({ host, port }, exit);
    }
  }

  /**
   * Opens a Toxiproxy link from the client to a replica. Connections are not counted, because the runner knows what it
   * sends.
   */
  toReplica(replica: number, address: Address): Promise<Link> {
    return this.#open("client", replica, address, null);
  }

  /** Opens a link from a replica to a server, and counts its connections. */
  async fromReplica(name: LinkName, replica: number, address: Address): Promise<Entrance> {
    // Skip the counting relay if Toxiproxy runs on another machine, from which it cannot reach the relay.
    if (this.#toxiproxy?.isHere === false) return this.#open(name, replica, address, null);
    const relay = await LinkRelay.open(address);
    if (this.#toxiproxy !== null) return this.#open(name, replica, entranceOf(relay), relay);
    this.#directLinks.set(idOf(name, replica), { name, replica, address, relay });
    return entranceOf(relay);
  }

  get(name: LinkName, replica: number): FaultyLink | null {
    const opened = this.#links.get(idOf(name, replica));
    if (opened === undefined) return null;
    const { link } = opened;
    const { relay } = this.#directLinks.get(idOf(name, replica)) ?? opened;
    return { add: link.add, cut: link.cut, hasCarried: () => relay === null || relay.connections > 0 };
  }

  async #open(name: LinkName, replica: number, address: Address, relay: LinkRelay | null): Promise<Link> {
    const id = idOf(name, replica);
    if (this.#toxiproxy === null) throw new Error(`the ${name} link cannot be opened before Toxiproxy is there`);
    if (!("host" in address)) throw new Error(`the ${name} link cannot lead to the socket ${address.path}`);
    const host = address.host.includes(":") ? `[${address.host}]` : address.host;
    const link = await this.#toxiproxy.openLink({ name: id, upstream: `${host}:${address.port}` });
    this.#links.set(id, { link, relay });
    return link;
  }

  /** Closes only the relays. Toxiproxy closes its own links. */
  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#directLinks.values(), ...this.#links.values()];
    await settleAll(all.map(async ({ relay }) => relay?.[Symbol.asyncDispose]()));
  }
}

function entranceOf({ port }: LinkRelay): Entrance {
  return { host: "127.0.0.1", port };
}

function idOf(name: LinkName, replica: number): string {
  return `${name}-${replica}`;
}
