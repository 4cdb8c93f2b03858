/**
 * Lists the calls that reach neither a mock nor a replica. While the file exists, the hook in each process appends each
 * HTTP call to it. That needs no stack trace, so it does not slow the service. For other languages and protocols, Linux
 * shows which further ports of the service have had traffic.
 */
import { rmSync, writeFileSync } from "node:fs";
import { orElse } from "../../core/or-else.ts";
import { fileText } from "../machine/files.ts";
import { routeOf } from "../mocks/declared-routes.ts";
import { treeOf } from "../process/process-group.ts";
import { socketsOf } from "../sandbox/listeners.ts";
import type { TcpSocket, tcpSockets } from "../sandbox/tcp-sockets.ts";
import type { Names } from "../start/target-command.ts";

export interface UnmockedCall {
  /** Such as `POST /charges/*`. If no hook saw the call, such as `port 4100`, which stands for all calls to that port. */
  readonly route: string;
  /** Its idempotency key, if a header has one. */
  readonly key?: string | undefined;
}

/** Whether only a socket has shown the call with this `route`. */
export function isOfPort(route: string): boolean {
  return route.startsWith("port ");
}

/** A line of the hooks: the server's port, the method, the path, and the key. */
const NOTE = /^(\d+) (\S+) (?:\w+:\/\/[^/\s]*)?([^?\s]*)\S* (.*)$/gm;

export class UnmockedCalls {
  readonly #file: string | undefined;
  readonly #groups: () => readonly number[];
  readonly #exempt = new Set<number>();
  /** The ports whose calls a hook has noted. */
  readonly #noted = new Set<number>();
  /** Whether the service owns a listener, by inode. Finding that out takes milliseconds. */
  readonly #isOwn = new Map<string, boolean>();

  /** Exempts the ports of replicas, and those of all URLs in `names`. A named port may belong to a stand-in. */
  constructor(file: string | undefined, names: readonly Names[], groups: () => readonly number[]) {
    this.#file = file;
    this.#groups = groups;
    for (const [name, value] of names.flatMap((one) => Object.entries(one))) {
      if (name === "port" || name === "http2Port") this.#exempt.add(Number(value));
      else if (value.includes("://") && URL.canParse(value)) this.#exempt.add(Number(new URL(value).port));
    }
  }

  /** Lists the calls from now on, until the result is disposed. */
  async watch(): Promise<Disposable & { list(): readonly UnmockedCall[] }> {
    // Only the hooks see calls on a system without this interface.
    const linux = process.platform === "linux" ? await import("../sandbox/tcp-sockets.ts").catch(() => null) : null;
    const sockets: typeof tcpSockets = (state) => orElse(() => linux?.tcpSockets(state), undefined) ?? [];
    const before = this.#furtherPorts(sockets("listening")).length > 0 ? sockets("connected") : [];
    const file = this.#file;
    if (file !== undefined) writeFileSync(file, "");
    return {
      list: () => {
        const noted = this.#callsIn(file === undefined ? "" : fileText(file));
        const ports = this.#furtherPorts(sockets("listening"));
        const used = ports.length > 0 ? portsUsedBetween(before, sockets("connected")) : [];
        return [...noted, ...ports.filter((port) => used.includes(port)).map((port) => ({ route: `port ${port}` }))];
      },
      [Symbol.dispose]: () => file !== undefined && rmSync(file, { force: true }),
    };
  }

  #callsIn(notes: string): readonly UnmockedCall[] {
    return [...notes.matchAll(NOTE)].flatMap(([, port, method = "", path = "", key]) => {
      this.#noted.add(Number(port));
      return this.#exempt.has(Number(port)) ? [] : { route: routeOf({ method, path }), key: key || undefined };
    });
  }

  /** The ports at which the service's processes listen, apart from those whose calls are known. */
  #furtherPorts(listeners: readonly TcpSocket[]): readonly number[] {
    const further = listeners.filter(({ port }) => !this.#exempt.has(port) && !this.#noted.has(port));
    if (further.some(({ inode }) => !this.#isOwn.has(inode))) {
      const own = treeOf(...this.#groups()).flatMap(socketsOf);
      for (const { inode } of further) this.#isOwn.set(inode, own.includes(inode));
    }
    return [...new Set(further.filter(({ inode }) => this.#isOwn.get(inode)).map(({ port }) => port))];
  }
}

/** The ports at both ends of each connection that has received data, or has opened and closed. */
export function portsUsedBetween(before: readonly TcpSocket[], after: readonly TcpSocket[]): readonly number[] {
  const known = new Map(before.map(({ id, received = 0 }) => [id, received]));
  return after
    .filter(({ id, received }) => (received === undefined ? !known.has(id) : received > (known.get(id) ?? 0)))
    .flatMap(({ port, remotePort }) => [port, remotePort]);
}
