/** Opens a connection to a target. */

import { connect as connectPlain, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { hostOf } from "../../core/host.ts";
import { accessOf, USER_AGENT } from "./access.ts";
import { proxyHeaders } from "./proxy-choice.ts";
import { tunnelThrough } from "./tunnel.ts";

/** Limit for opening a connection. */
export const CONNECT_MS = 5_000;

interface Reader {
  readonly buffer: Buffer;
  /** Returns false when it has closed the socket. */
  callback(bytes: number): boolean;
}

/** With `onread` the socket reads into a buffer of the caller. `protocol`: what TLS negotiates. */
export function connectTo(base: URL, onread?: Reader, protocol = "http/1.1"): Socket {
  const { proxy, tls: own } = accessOf(base);
  const tls = { ...own, ALPNProtocols: [protocol] };
  if (proxy === undefined) return connect(base, tls, onread);
  if (base.protocol !== "https:") return connect(proxy.url, proxy.tls, onread);
  const headers = { ...USER_AGENT, ...proxyHeaders(proxy) };
  const tunnel = tunnelThrough(connect(proxy.url, proxy.tls), `${base.hostname}:${base.port || 443}`, headers);
  const socket = connect(base, { ...tls, socket: tunnel });
  // Node.js ignores `onread` for TLS on top of another stream.
  return onread ? socket.on("data", (chunk: Buffer) => readInto(onread, chunk)) : socket;
}

function readInto({ buffer, callback }: Reader, chunk: Buffer): void {
  for (let at = 0; at < chunk.length; at += buffer.length) if (!callback(chunk.copy(buffer, 0, at))) return;
}

function connect(base: URL, tls?: ConnectionOptions, onread?: Reader): Socket {
  const host = hostOf(base);
  const reading = onread === undefined ? {} : { onread };
  if (base.protocol !== "https:") {
    return connectPlain({ host, port: Number(base.port || 80), noDelay: true, ...reading });
  }
  return connectTls({
    ...reading,
    host,
    port: Number(base.port || 443),
    // Omit the TLS server name for an IP address, which RFC 6066 section 3 forbids there.
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ...tls,
  }).setNoDelay(true);
}

/** Appends a request's path to the path of the target's base URL. */
export function joinPath(base: URL, path: string): string {
  return base.pathname.replace(/\/$/, "") + path;
}
