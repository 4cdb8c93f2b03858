/** Opens a connection to a target. */
import { connect as connectPlain, isIP, type OnReadOpts, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { hostOf } from "../core/host.ts";

/** Limit for opening a connection. */
export const CONNECT_MS = 5_000;

/** With `onread` the socket reads into a buffer of the caller and emits no `data` events. */
export function connectTo(base: URL, onread?: OnReadOpts): Socket {
  const host = hostOf(base);
  const reading = onread === undefined ? {} : { onread };
  if (base.protocol !== "https:") {
    return connectPlain({ host, port: Number(base.port || 80), noDelay: true, ...reading });
  }
  return connectTls({
    ...reading,
    host,
    port: Number(base.port || 443),
    // A server name is never an address (RFC 6066 section 3).
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ALPNProtocols: ["http/1.1"],
  }).setNoDelay(true);
}

/** The path of a request below the path of the target's URL. */
export function joinPath(base: URL, path: string): string {
  return base.pathname.replace(/\/$/, "") + path;
}
