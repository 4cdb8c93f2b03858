/**
 * The `HTTPS_PROXY` of a target. It never connects to a real host: it terminates TLS and passes each request to that
 * host's mock. A client that ignores proxies can also start TLS at this port directly.
 */
import { createServer, type Server } from "node:net";
import type { Duplex } from "node:stream";
import { createSecureContext } from "node:tls";
import { type Api, jsonReply, processorServer } from "../processor/processor-server.ts";

/** The first byte of a TLS handshake (RFC 8446 section 5.1). */
const HANDSHAKE = 0x16;

export interface ProxyOptions {
  readonly tls: { readonly key: string; readonly cert: string };
  /** Returns undefined if no dependency has this host. */
  readonly apiOf: (host: string) => Api | undefined;
  readonly onRefused: (host: string) => void;
}

export function proxyServer({ tls, apiOf, onRefused }: ProxyOptions): Server {
  const isDeclared = (host: string): boolean => {
    if (apiOf(host) === undefined) onRefused(host);
    return apiOf(host) !== undefined;
  };
  const byHost: Api = async (request) => {
    const host = hostIn(request.headers.host ?? "");
    // Remove the scheme and host, because a request to a proxy contains the absolute URL.
    const path = request.path.replace(/^http:\/\/[^/]*/, "") || "/";
    const reaction = isDeclared(host) ? apiOf(host)?.({ ...request, path }) : undefined;
    return reaction ?? jsonReply(403, { error: `Idemproof refuses ${host}. Add it to \`dependencies\`.` });
  };
  const context = createSecureContext(tls);
  const secure = processorServer(byHost, {
    ...tls,
    SNICallback: (host, done) => (isDeclared(hostIn(host)) ? done(null, context) : done(new Error("undeclared host"))),
  });
  const plain = processorServer(byHost).on("connect", ({ url = "" }, socket: Duplex) => {
    if (!isDeclared(hostIn(url))) return void socket.end("HTTP/1.1 403 Not declared in dependencies\r\n\r\n");
    // Accept the tunnel and detect the protocol again, because some clients also send plain HTTP through it.
    socket.write("HTTP/1.1 200 Connection established\r\n\r\n");
    dispatch(socket);
  });
  const dispatch = (socket: Duplex): void => {
    socket.on("error", () => socket.destroy());
    socket.once("readable", () => {
      const first: Buffer | null = socket.read();
      if (first === null) return void socket.destroy();
      socket.unshift(first);
      (first[0] === HANDSHAKE ? secure : plain).emit("connection", socket);
    });
  };
  return createServer({ noDelay: true }, dispatch);
}

function hostIn(authority: string): string {
  return authority.toLowerCase().replace(/\.?(:\d+)?$/, "");
}
