/**
 * Opens a CONNECT tunnel through a proxy, and returns its stream immediately. Callers need the socket before it has
 * connected, so they cannot use a proxy agent, which returns it later.
 */
import { request } from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import type { Headers } from "../../model/target/operation.ts";

/** `toProxy` must be a new connection to the proxy. `authority` is the service's `host:port`. */
export function tunnelThrough(toProxy: Socket, authority: string, headers: Headers): Duplex {
  const tunnel = new Duplex({
    read: () => void toProxy.resume(),
    write: (chunk, _, done) => void toProxy.write(chunk, done),
    destroy: (error, done) => {
      toProxy.destroy();
      done(error);
    },
  });
  const fail = (why: string): void => void tunnel.destroy(new Error(`the proxy ${why}`));
  tunnel.cork();
  request({
    createConnection: () => toProxy,
    method: "CONNECT",
    path: authority,
    headers: { host: authority, connection: "keep-alive", ...headers },
  })
    .on("error", (error: NodeJS.ErrnoException) => fail(`failed with ${error.code ?? error.message}`))
    .on("connect", ({ statusCode = 0 }) => {
      toProxy.on("error", (error) => tunnel.destroy(error));
      if (statusCode < 200 || statusCode > 299) return fail(`responded ${statusCode}`);
      toProxy.on("data", (chunk) => tunnel.push(chunk) || toProxy.pause()).on("end", () => tunnel.push(null));
      tunnel.uncork();
    })
    .end();
  return tunnel;
}
