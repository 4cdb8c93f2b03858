/** Serves the mock API for a client under test, in this process and on every address that the client file lists. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import type { ClientFile } from "../../model/client/client.ts";
import type { Reaper } from "../process/reaper.ts";
import { type Api, processorServer } from "./processor-server.ts";
import { scriptedReply } from "./replies.ts";

const HOST = "127.0.0.1";

export interface Addresses extends Disposable {
  /** The placeholder values: `url`, `host`, and `port` for each address, and `ca` with TLS. */
  readonly names: Readonly<Record<string, string>>;
  /** Closes the connections that a client has left open. */
  cutConnections(): void;
}

/**
 * Starts the servers. `api` handles requests for which the client file has no fixed response. The first address uses
 * `port`, or a free port if that is 0.
 */
export async function listen(api: Api, file: ClientFile, reaper: Reaper, port = 0): Promise<Addresses> {
  const names: Record<string, string> = {};
  // Load the certificate library only if needed. It is slow to load, and most clients need no TLS.
  const tls = file.tls ? await (await import("./test-authority.ts")).testCertificates() : undefined;
  if (tls !== undefined) {
    names["ca"] = join(await reaper.makeDirectory("idemproof-authority-"), "ca.pem");
    await writeFile(names["ca"], tls.authority);
  }
  const servers: Server[] = [];
  for (const suffix of ["", ...file.addresses.map((name) => `.${name}`)]) {
    const server = processorServer(async (request) => scriptedReply(file, request, names) ?? api(request), tls);
    const taken = await portOf(server, suffix === "" ? port : 0);
    servers.push(server);
    names[`url${suffix}`] = `${tls === undefined ? "http" : "https"}://${HOST}:${taken}`;
    names[`host${suffix}`] = HOST;
    names[`port${suffix}`] = String(taken);
  }
  return {
    names,
    cutConnections: () => {
      for (const server of servers) server.closeAllConnections();
    },
    [Symbol.dispose]: () => {
      for (const server of servers) server.close().closeAllConnections();
    },
  };
}

async function portOf(server: Server, port: number): Promise<number> {
  await once(server.listen(port, HOST), "listening").catch((error: unknown) => {
    throw new Failure("usage", `port ${port} cannot be used (${messageOf(error)}): choose another --port`, {
      cause: error,
    });
  });
  return (server.address() as AddressInfo).port;
}
