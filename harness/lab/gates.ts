/** Puts a gate between each replica and its stores, so that statements can be held there. */
import { Gate, type Protocol } from "../gate/gate.ts";
import type { Upstream } from "../gate/wire.ts";
import { addressOf, asksForTls, atAddress } from "../probes/address.ts";
import type { Names } from "./target-command.ts";

export interface GatedRoutes {
  /** One for each replica. Empty: the target uses no store that a gate can stand in front of. */
  readonly gates: readonly Gate[];
  /** The names of servers by way of the gate, for each replica. */
  readonly routes: readonly Names[];
}

const PROTOCOLS: readonly Protocol[] = ["postgres", "mysql", "redis"];
const DEFAULT_PORTS = { mysql: 3306, redis: 6379 };

/** `routes`: how each replica reaches its servers. `servers`: the URLs of those that all replicas share. */
export async function gatedRoutes(routes: readonly Names[], servers: Names, replicas: number): Promise<GatedRoutes> {
  const gated = await Promise.all(
    Array.from({ length: replicas }, (_, replica) => gatedRoute({ ...servers, ...routes[replica] })),
  );
  return {
    gates: gated.flatMap(({ gate }) => gate ?? []),
    routes: gated.map(({ names }, replica) => ({ ...routes[replica], ...names })),
  };
}

async function gatedRoute(urls: Names): Promise<{ readonly gate: Gate | null; readonly names: Names }> {
  const gate = new Gate();
  const names: Record<string, string> = {};
  for (const protocol of PROTOCOLS) {
    const url = urls[protocol];
    const upstream = url === undefined ? null : plainAddress(protocol, url);
    if (url === undefined || upstream === null) continue;
    names[protocol] = through(protocol, url, await gate.addDoor(protocol, upstream));
  }
  return { gate: Object.keys(names).length === 0 ? null : gate, names };
}

/** Null: the gate reads the protocol, so it cannot stand in a connection with TLS. */
function plainAddress(protocol: Protocol, text: string): Upstream | null {
  if (protocol === "postgres") return asksForTls(text) ? null : addressOf(text);
  const url = new URL(text);
  if (url.protocol === "rediss:" || url.searchParams.has("host") || url.hostname === "") return null;
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) || DEFAULT_PORTS[protocol] };
}

function through(protocol: Protocol, url: string, port: number): string {
  if (protocol === "postgres") return atAddress(url, "127.0.0.1", port);
  const changed = new URL(url);
  changed.host = `127.0.0.1:${port}`;
  return changed.href;
}
